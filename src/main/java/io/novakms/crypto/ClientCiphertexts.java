package io.novakms.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts in the format that the clients' {@code decrypt} reads (docs/reference/clients.md, "The
 * ciphertext format"). Only the command decrypts it, never a node. Safe for use by many threads.
 */
public final class ClientCiphertexts {
  /** The derivation path of the root key, and the HKDF info of each message's key. */
  public static final String PATH = "nova-kms/encrypt/v1";

  private static final byte[] MAGIC_AND_VERSION = {'N', 'K', 'E', 1};
  private static final String SALT_INFO = "nova-kms/encrypt/v1/salt";
  private static final int HEADER_BYTES = MAGIC_AND_VERSION.length + 1 + HmacSha256.BYTES;

  /** The number of bytes by which a ciphertext is longer than its plaintext. */
  public static final int OVERHEAD_BYTES = HEADER_BYTES + Aes256Gcm.TAG_BYTES;

  private final CryptoProviders providers;
  private final Hkdf hkdf;

  /** Creates an instance that uses the ciphers of {@code providers}. */
  public ClientCiphertexts(CryptoProviders providers) {
    this.providers = providers;
    this.hkdf = new Hkdf(providers);
  }

  /**
   * Returns a salt that is a keyed hash of all inputs (as in RFC 5297), so that a message's key
   * repeats only together with the whole message.
   */
  byte[] syntheticSalt(byte[] rootKey, byte[] request, byte[] plaintext, byte[] associatedData) {
    byte[] key = expand(rootKey, new byte[0], SALT_INFO, HmacSha256.BYTES);
    try {
      return new HmacSha256(providers)
          .mac(Hkdf.hmacKey(key), Sha256.of(request), Sha256.of(associatedData), plaintext);
    } finally {
      Arrays.fill(key, (byte) 0);
    }
  }

  /** Encrypts under the key that {@code salt} selects. No other message may have that salt. */
  byte[] encrypt(
      byte[] rootKey, int generation, byte[] salt, byte[] plaintext, byte[] associatedData) {
    byte[] output = new byte[plaintext.length + OVERHEAD_BYTES];
    ByteBuffer.wrap(output).put(MAGIC_AND_VERSION).put((byte) generation).put(salt);
    try {
      cipher(Cipher.ENCRYPT_MODE, rootKey, output, associatedData)
          .doFinal(plaintext, 0, plaintext.length, output, HEADER_BYTES);
      return output;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-256-GCM could not encrypt", e);
    }
  }

  /** Returns the generation of a ciphertext's root key; empty if the bytes have another format. */
  public static OptionalInt generationOf(byte[] bytes) {
    int length = MAGIC_AND_VERSION.length;
    return bytes.length >= OVERHEAD_BYTES
            && Arrays.equals(bytes, 0, length, MAGIC_AND_VERSION, 0, length)
        ? OptionalInt.of(Byte.toUnsignedInt(bytes[length]))
        : OptionalInt.empty();
  }

  /** Returns the plaintext; empty unless the ciphertext was made with this key and this data. */
  public Optional<byte[]> decrypt(byte[] rootKey, byte[] ciphertext, byte[] associatedData) {
    if (generationOf(ciphertext).isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          cipher(Cipher.DECRYPT_MODE, rootKey, ciphertext, associatedData)
              .doFinal(ciphertext, HEADER_BYTES, ciphertext.length - HEADER_BYTES));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-256-GCM could not decrypt", e);
    }
  }

  /** Returns the cipher for the header with which {@code message} begins. */
  private Cipher cipher(int mode, byte[] rootKey, byte[] message, byte[] associatedData)
      throws GeneralSecurityException {
    byte[] salt = Arrays.copyOfRange(message, HEADER_BYTES - HmacSha256.BYTES, HEADER_BYTES);
    byte[] material = expand(rootKey, salt, PATH, Aes256Gcm.KEY_BYTES + Aes256Gcm.NONCE_BYTES);
    try {
      Cipher cipher = providers.aesGcm();
      cipher.init(
          mode,
          new SecretKeySpec(material, 0, Aes256Gcm.KEY_BYTES, "AES"),
          new GCMParameterSpec(
              Byte.SIZE * Aes256Gcm.TAG_BYTES,
              material,
              Aes256Gcm.KEY_BYTES,
              Aes256Gcm.NONCE_BYTES));
      cipher.updateAAD(message, 0, HEADER_BYTES);
      cipher.updateAAD(associatedData);
      return cipher;
    } finally {
      Arrays.fill(material, (byte) 0);
    }
  }

  private byte[] expand(byte[] rootKey, byte[] salt, String info, int length) {
    return hkdf.expand(hkdf.extract(salt, rootKey), info.getBytes(US_ASCII), length);
  }
}
