package io.novakms.client;

import io.novakms.client.NovaKmsException.InvalidCiphertext;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/**
 * The ciphertext formats that all Nova KMS clients share
 * (docs/reference/clients.md#the-ciphertext-format).
 */
final class Ciphertexts {
  static final int KEY_BYTES = 32;
  static final int MESSAGE_KEY_BYTES = 44;

  private static final byte[] MAGIC = {'N', 'K', 'E'};
  private static final int VERSION_AT = 3;
  private static final int GENERATION_AT = 4;
  private static final int FLAG_AT = 5;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int TEXT_START = 64;
  private static final Pattern AS_LIST = Pattern.compile("78, ?75, ?69,");
  private static final Pattern AS_HEX = Pattern.compile("(?i)^([0\\\\]x)?4e4b45");

  /** The ciphertext must fit into the longest array that every JVM allows. */
  private static final int MAX_CIPHERTEXT_BYTES = Integer.MAX_VALUE - 8;

  private Ciphertexts() {}

  /** Encrypts, and wipes {@code key}: the derived key, followed by any erasable key's seed. */
  static byte[] encrypt(
      byte[] key, int generation, KeyInputs inputs, byte[] plaintext, byte[] associatedData) {
    return seal(messageKey(key, inputs), generation, inputs, plaintext, associatedData);
  }

  /** Encrypts with a {@link #messageKey}, and wipes it. */
  static byte[] seal(
      byte[] key, int generation, KeyInputs inputs, byte[] plaintext, byte[] associatedData) {
    byte[] header = header(generation, inputs);
    int length = checkedLength(plaintext.length);
    byte[] ciphertext = Arrays.copyOf(header, header.length + length + TAG_BYTES);
    try {
      cipher(Cipher.ENCRYPT_MODE, key, header, associatedData)
          .doFinal(plaintext, 0, length, ciphertext, header.length);
      return ciphertext;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot encrypt with AES-256-GCM", e);
    }
  }

  static int checkedLength(int plaintextBytes) {
    int max = MAX_CIPHERTEXT_BYTES - headerBytes(2) - TAG_BYTES;
    if (plaintextBytes > max) {
      throw new IllegalArgumentException(
          "encrypt takes at most "
              + max
              + " bytes, not "
              + plaintextBytes
              + "; split the data into parts");
    }
    return plaintextBytes;
  }

  /** Decrypts a ciphertext that has no erasable key. */
  static byte[] decrypt(
      NovaKms kms,
      byte[] ciphertext,
      byte[] associatedData,
      Optional<Policy> policy,
      int minGeneration) {
    KeyInputs inputs = inputs(ciphertext, Optional.empty(), minGeneration);
    byte[] key = inputs.derivation(policy).inGeneration(generation(ciphertext)).callOn(kms);
    return decrypt(key, inputs, ciphertext, associatedData);
  }

  /** Decrypts a ciphertext that {@link #inputs} has accepted, and wipes {@code key}. */
  static byte[] decrypt(byte[] key, KeyInputs inputs, byte[] ciphertext, byte[] associatedData) {
    return open(messageKey(key, inputs), inputs, ciphertext, associatedData);
  }

  /** Decrypts with a {@link #messageKey}, and wipes it. */
  static byte[] open(byte[] key, KeyInputs inputs, byte[] ciphertext, byte[] associatedData) {
    byte[] header = Arrays.copyOf(ciphertext, headerBytes(inputs.format()));
    try {
      return cipher(Cipher.DECRYPT_MODE, key, header, associatedData)
          .doFinal(ciphertext, header.length, ciphertext.length - header.length);
    } catch (AEADBadTagException e) {
      throw new InvalidCiphertext(
          "the ciphertext was changed, or was made with other associated data, another policy or"
              + " erasable key, or by another app or cluster");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot decrypt with AES-256-GCM", e);
    }
  }

  /** Checks the header, and returns the generation that it names. */
  static int generation(byte[] ciphertext) {
    if (ciphertext.length <= VERSION_AT
        || ciphertext.length < headerBytes(ciphertext[VERSION_AT]) + TAG_BYTES
        || !Arrays.equals(ciphertext, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      throw new InvalidCiphertext(
          "the data is not a complete result of encrypt: " + repairAdvice(ciphertext));
    }
    if (ciphertext[VERSION_AT] != 1 && ciphertext[VERSION_AT] != 2) {
      throw new InvalidCiphertext(
          "the ciphertext has format version "
              + Byte.toUnsignedInt(ciphertext[VERSION_AT])
              + ", and this client reads only versions 1 and 2");
    }
    int generation = Byte.toUnsignedInt(ciphertext[GENERATION_AT]);
    if (generation > Generations.MAX) {
      throw new InvalidCiphertext("the ciphertext is damaged: it names generation " + generation);
    }
    if (flag(ciphertext) > 1) {
      throw new InvalidCiphertext(
          "the ciphertext is damaged: it has the unknown flag " + flag(ciphertext));
    }
    return generation;
  }

  /** Recognizes the magic bytes of a ciphertext that a driver or a serializer turned into text. */
  private static String repairAdvice(byte[] data) {
    String start = new String(Arrays.copyOf(data, TEXT_START), StandardCharsets.ISO_8859_1);
    if (AS_LIST.matcher(start).find()) {
      return "the ciphertext was stored as a list of numbers; convert each number to one byte";
    }
    if (AS_HEX.matcher(start).find()) {
      return "the ciphertext was stored as hex; convert that text with"
          + " HexFormat.of().parseHex(text), without any prefix";
    }
    return start.startsWith("TktF")
        ? "the ciphertext was stored as Base64; convert that text with java.util.Base64"
        : "store ciphertexts as binary data";
  }

  /** Checks and reads a header, which must agree on whether there is an erasable key. */
  static KeyInputs inputs(byte[] ciphertext, Optional<String> erasableKey, int minGeneration) {
    Generations.checked(minGeneration);
    int generation = generation(ciphertext);
    if (generation < minGeneration) {
      throw new InvalidCiphertext(
          "the ciphertext is of generation " + generation + ", below the minimum " + minGeneration);
    }
    boolean isErasable = flag(ciphertext) == 1;
    if (isErasable != erasableKey.isPresent()) {
      throw new InvalidCiphertext(
          isErasable
              ? "the ciphertext was encrypted with an erasable key; name it with withErasableKey"
              : "the ciphertext was encrypted without an erasable key, but the call names one");
    }
    int end = headerBytes(ciphertext[VERSION_AT]);
    byte[] salt = Arrays.copyOfRange(ciphertext, end - KeyInputs.SALT_BYTES, end);
    return new KeyInputs(ciphertext[VERSION_AT], salt, erasableKey);
  }

  private static byte[] header(int generation, KeyInputs inputs) {
    byte flag = (byte) (inputs.erasableKey().isPresent() ? 1 : 0);
    return TeeKeys.concat(MAGIC, new byte[] {2, (byte) generation, flag}, inputs.salt());
  }

  private static int flag(byte[] ciphertext) {
    return ciphertext[VERSION_AT] == 2 ? Byte.toUnsignedInt(ciphertext[FLAG_AT]) : 0;
  }

  private static int headerBytes(int format) {
    return FLAG_AT + (format == 2 ? 1 : 0) + KeyInputs.SALT_BYTES;
  }

  /** Returns a message's AES key followed by its nonce, and wipes {@code key}. */
  static byte[] messageKey(byte[] key, KeyInputs inputs) {
    byte[] material = new byte[MESSAGE_KEY_BYTES];
    HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
    hkdf.init(new HKDFParameters(key, inputs.salt(), inputs.info()));
    hkdf.generateBytes(material, 0, material.length);
    Arrays.fill(key, (byte) 0);
    return material;
  }

  /** Each message has its own key, so GCM's limit on messages per key does not apply. */
  private static Cipher cipher(int mode, byte[] material, byte[] header, byte[] associatedData)
      throws GeneralSecurityException {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode,
          new SecretKeySpec(material, 0, KEY_BYTES, "AES"),
          new GCMParameterSpec(TAG_BYTES * Byte.SIZE, material, KEY_BYTES, NONCE_BYTES));
      cipher.updateAAD(header);
      cipher.updateAAD(associatedData);
      return cipher;
    } finally {
      Arrays.fill(material, (byte) 0);
    }
  }
}
