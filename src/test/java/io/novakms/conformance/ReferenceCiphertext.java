package io.novakms.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.util.Arrays;

/**
 * Computes ciphertexts as docs/reference/clients.md specifies them, without any client's code.
 *
 * @param erasableKey the erasable key's name; empty, like {@code seed}, if there is none
 */
record ReferenceCiphertext(int format, int generation, String erasableKey, byte[] seed) {
  static final int SALT_BYTES = 32;

  /** Describes ciphertexts without an erasable key. */
  ReferenceCiphertext(int format, int generation) {
    this(format, generation, "", new byte[0]);
  }

  /** Returns the bytes that precede the salt. */
  byte[] start() {
    byte[] start = {'N', 'K', 'E', (byte) format, (byte) generation};
    return format == 1 ? start : Arrays.append(start, (byte) (erasableKey.isEmpty() ? 0 : 1));
  }

  /** Encrypts for the stage's app. */
  byte[] encrypt(Stage stage, byte[] salt, String plaintext, String associatedData) {
    String label = "nova-kms/encrypt/v" + format;
    String path = format == 1 ? label : label + "/" + HexFormat.of().formatHex(salt);
    byte[] key = stage.cluster().keys(generation).derive(stage.app(), path, "", 32);
    byte[] material = new byte[44];
    HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
    hkdf.init(
        new HKDFParameters(
            Arrays.concatenate(key, seed), salt, (label + erasableKey).getBytes(UTF_8)));
    hkdf.generateBytes(material, 0, material.length);
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          Cipher.ENCRYPT_MODE,
          new SecretKeySpec(material, 0, 32, "AES"),
          new GCMParameterSpec(128, material, 32, 12));
      cipher.updateAAD(Arrays.concatenate(start(), salt, associatedData.getBytes(UTF_8)));
      return Arrays.concatenate(start(), salt, cipher.doFinal(plaintext.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java has no AES-256-GCM", e);
    }
  }
}
