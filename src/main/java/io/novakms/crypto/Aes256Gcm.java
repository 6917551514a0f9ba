package io.novakms.crypto;

import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM with a 12-byte nonce, a 16-byte tag and no additional data (NIST SP 800-38D), which
 * reuses {@link Cipher}s. What is opened is what was sealed, or nothing. Safe for use by many
 * threads.
 *
 * <p>A nonce must never serve twice under one key.
 */
public final class Aes256Gcm {
  /** Length of a key. */
  public static final int KEY_BYTES = 32;

  /** Length of a nonce. */
  public static final int NONCE_BYTES = 12;

  /** Length of the tag behind a ciphertext. */
  public static final int TAG_BYTES = 16;

  private final Supplier<Cipher> newCipher;
  private final InstancePool<Cipher> ciphers;

  /** AES by the library in {@code providers}. */
  public Aes256Gcm(CryptoProviders providers) {
    this.newCipher = providers::aesGcm;
    this.ciphers = new InstancePool<>(newCipher);
  }

  /**
   * The key of 32 {@code bytes}.
   *
   * @throws IllegalArgumentException where the length is another
   */
  public static SecretKey key(byte[] bytes) {
    if (bytes.length != KEY_BYTES) {
      throw new IllegalArgumentException("the key must be 32 bytes, not " + bytes.length);
    }
    return new SecretKeySpec(bytes, "AES");
  }

  /**
   * Encrypts {@code plaintext}.
   *
   * @return the ciphertext with its tag behind it
   * @throws IllegalArgumentException where the nonce is not 12 bytes long
   */
  public byte[] seal(SecretKey key, byte[] nonce, byte[] plaintext) {
    byte[] sealed = new byte[plaintext.length + TAG_BYTES];
    seal(key, nonce, plaintext, sealed, 0);
    return sealed;
  }

  /**
   * Decrypts what {@link #seal} made.
   *
   * @throws DecryptionException where it is not authentic
   */
  public byte[] open(SecretKey key, byte[] nonce, byte[] sealed) {
    checkNonce(nonce);
    return open(key, nonce, sealed, 0);
  }

  /** Writes ciphertext and tag into {@code output} from {@code offset} on. */
  void seal(SecretKey key, byte[] nonce, byte[] plaintext, byte[] output, int offset) {
    ciphers.with(cipher -> encrypt(cipher, key, nonce, plaintext, output, offset));
  }

  /**
   * As above, for a nonce that is derived from the plaintext and may therefore come again.
   *
   * <p>It uses a new cipher, because a used one refuses its last nonce. Initializing a pooled
   * cipher twice is not an alternative: the Amazon provider then encrypts under the cipher's
   * previous key.
   */
  void sealRepeatably(SecretKey key, byte[] nonce, byte[] plaintext, byte[] output, int offset) {
    encrypt(newCipher.get(), key, nonce, plaintext, output, offset);
  }

  private static int encrypt(
      Cipher cipher, SecretKey key, byte[] nonce, byte[] plaintext, byte[] output, int offset) {
    checkNonce(nonce);
    try {
      cipher.init(Cipher.ENCRYPT_MODE, key, parameters(nonce));
      return cipher.doFinal(plaintext, 0, plaintext.length, output, offset);
    } catch (GeneralSecurityException e) {
      // Its text is the provider's own, and says nothing of key or plaintext.
      throw new IllegalStateException("AES-256-GCM could not encrypt", e);
    }
  }

  /**
   * Opens {@code input} from {@code offset} on, under the nonce in the first 12 bytes of {@code
   * nonce}.
   */
  byte[] open(SecretKey key, byte[] nonce, byte[] input, int offset) {
    if (input.length - offset < TAG_BYTES) {
      throw new DecryptionException("too short to be a ciphertext");
    }
    // The failure is thrown outside the pool, so that a forged ciphertext does not cost a cipher.
    return ciphers
        .with(cipher -> decrypt(cipher, key, nonce, input, offset))
        .orElseThrow(() -> new DecryptionException("not an authentic ciphertext under this key"));
  }

  private static Optional<byte[]> decrypt(
      Cipher cipher, SecretKey key, byte[] nonce, byte[] input, int offset) {
    try {
      cipher.init(Cipher.DECRYPT_MODE, key, parameters(nonce));
      return Optional.of(cipher.doFinal(input, offset, input.length - offset));
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  private static GCMParameterSpec parameters(byte[] nonce) {
    return new GCMParameterSpec(8 * TAG_BYTES, nonce, 0, NONCE_BYTES);
  }

  private static void checkNonce(byte[] nonce) {
    if (nonce.length != NONCE_BYTES) {
      throw new IllegalArgumentException("the nonce must be 12 bytes, not " + nonce.length);
    }
  }
}
