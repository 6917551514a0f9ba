package io.novakms.client;

import io.novakms.client.NovaKmsException.InvalidCiphertext;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/**
 * The ciphertext format that all Nova KMS clients share
 * (docs/guide/keys-and-values.md#after-a-rotation).
 */
final class Ciphertexts {
  /** The derivation path of the root key, and the HKDF info of each message's key. */
  static final String PATH = "nova-kms/encrypt/v1";

  static final int KEY_BYTES = 32;

  private static final byte[] MAGIC = {'N', 'K', 'E'};
  private static final byte VERSION = 1;
  private static final int VERSION_AT = 3;
  private static final int GENERATION_AT = 4;
  private static final int SALT_AT = 5;
  private static final int HEADER_BYTES = 37;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  /** The ciphertext must fit into the longest array that every JVM allows. */
  private static final int MAX_PLAINTEXT_BYTES = Integer.MAX_VALUE - 8 - HEADER_BYTES - TAG_BYTES;

  private static final SecureRandom RANDOM = new SecureRandom();

  private Ciphertexts() {}

  /** Encrypts with a fresh salt, and wipes {@code rootKey}. */
  static byte[] encrypt(byte[] rootKey, int generation, byte[] plaintext, byte[] associatedData) {
    byte[] salt = new byte[HEADER_BYTES - SALT_AT];
    RANDOM.nextBytes(salt);
    return encrypt(rootKey, generation, salt, plaintext, associatedData);
  }

  static byte[] encrypt(
      byte[] rootKey, int generation, byte[] salt, byte[] plaintext, byte[] associatedData) {
    byte[] header = TeeKeys.concat(MAGIC, new byte[] {VERSION, (byte) generation}, salt);
    byte[] ciphertext =
        Arrays.copyOf(header, HEADER_BYTES + TAG_BYTES + checkedLength(plaintext.length));
    try {
      cipher(Cipher.ENCRYPT_MODE, rootKey, header, associatedData)
          .doFinal(plaintext, 0, plaintext.length, ciphertext, HEADER_BYTES);
      return ciphertext;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot encrypt with AES-256-GCM", e);
    }
  }

  static int checkedLength(int plaintextBytes) {
    if (plaintextBytes > MAX_PLAINTEXT_BYTES) {
      throw new IllegalArgumentException(
          "encrypt takes at most "
              + MAX_PLAINTEXT_BYTES
              + " bytes, not "
              + plaintextBytes
              + "; split the data into parts");
    }
    return plaintextBytes;
  }

  /** Derives the root key that {@code ciphertext} names, and decrypts it. */
  static byte[] decrypt(
      NovaKms kms,
      byte[] ciphertext,
      byte[] associatedData,
      Optional<Policy> policy,
      int minGeneration) {
    Generations.checked(minGeneration);
    int generation = generation(ciphertext);
    if (generation < minGeneration) {
      throw new InvalidCiphertext(
          "the ciphertext is of generation " + generation + ", below the minimum " + minGeneration);
    }
    NovaKms source = kms.inGeneration(generation);
    byte[] rootKey = policy.isPresent() ? source.derive(PATH, policy.get()) : source.derive(PATH);
    try {
      return cipher(
              Cipher.DECRYPT_MODE, rootKey, Arrays.copyOf(ciphertext, HEADER_BYTES), associatedData)
          .doFinal(ciphertext, HEADER_BYTES, ciphertext.length - HEADER_BYTES);
    } catch (AEADBadTagException e) {
      throw new InvalidCiphertext(
          "the ciphertext was changed, or was made with other associated data, another policy, or"
              + " by another app or cluster");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot decrypt with AES-256-GCM", e);
    }
  }

  /** Checks the header, and returns the generation that it names. */
  static int generation(byte[] ciphertext) {
    if (ciphertext.length < HEADER_BYTES + TAG_BYTES
        || !Arrays.equals(ciphertext, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      throw new InvalidCiphertext(
          "the data is not a complete result of encrypt; if it was stored as Base64 or hex, decode"
              + " it first");
    }
    if (ciphertext[VERSION_AT] != VERSION) {
      throw new InvalidCiphertext(
          "the ciphertext has format version "
              + Byte.toUnsignedInt(ciphertext[VERSION_AT])
              + ", and this client reads only version 1");
    }
    int generation = Byte.toUnsignedInt(ciphertext[GENERATION_AT]);
    if (generation > Generations.MAX) {
      throw new InvalidCiphertext("the ciphertext is damaged: it names generation " + generation);
    }
    return generation;
  }

  /** Each message has its own key, so GCM's limit on messages per key does not apply. */
  private static Cipher cipher(int mode, byte[] rootKey, byte[] header, byte[] associatedData)
      throws GeneralSecurityException {
    byte[] salt = Arrays.copyOfRange(header, SALT_AT, HEADER_BYTES);
    byte[] material = new byte[KEY_BYTES + NONCE_BYTES];
    try {
      HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
      hkdf.init(new HKDFParameters(rootKey, salt, PATH.getBytes(StandardCharsets.UTF_8)));
      hkdf.generateBytes(material, 0, material.length);
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode,
          new SecretKeySpec(material, 0, KEY_BYTES, "AES"),
          new GCMParameterSpec(TAG_BYTES * Byte.SIZE, material, KEY_BYTES, NONCE_BYTES));
      cipher.updateAAD(header);
      cipher.updateAAD(associatedData);
      return cipher;
    } finally {
      Arrays.fill(rootKey, (byte) 0);
      Arrays.fill(material, (byte) 0);
    }
  }
}
