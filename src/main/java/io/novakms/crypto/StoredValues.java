package io.novakms.crypto;

import java.util.Arrays;

/**
 * Encrypts and decrypts stored values: {@code nonce(12) ‖ ciphertext ‖ tag(16)} (protocol, section
 * 3). Safe for use by many threads.
 */
public final class StoredValues {
  /** What a stored value is longer than its plaintext. */
  public static final int OVERHEAD_BYTES = Aes256Gcm.NONCE_BYTES + Aes256Gcm.TAG_BYTES;

  private final Aes256Gcm aes;
  private final HmacSha256 hmac;
  private final CryptoProviders providers;

  /** Stored values by the library in {@code providers}. */
  public StoredValues(CryptoProviders providers) {
    this.aes = new Aes256Gcm(providers);
    this.hmac = new HmacSha256(providers);
    this.providers = providers;
  }

  /** The stored value of {@code plaintext} under {@code key}, with a random nonce. */
  public byte[] seal(DataKey key, byte[] plaintext) {
    byte[] nonce = providers.randomBytes(Aes256Gcm.NONCE_BYTES);
    byte[] stored = Arrays.copyOf(nonce, plaintext.length + OVERHEAD_BYTES);
    aes.seal(key.secret(), nonce, plaintext, stored, Aes256Gcm.NONCE_BYTES);
    return stored;
  }

  /**
   * Returns a stored value that is the same at every node for the same {@code plaintext} and {@code
   * request}. The nonce is a keyed hash of both (a synthetic nonce, as in RFC 5297), so it repeats
   * only together with the plaintext.
   *
   * @param request identifies the write
   */
  public byte[] seal(DataKey key, byte[] plaintext, byte[] request) {
    byte[] mac = hmac.mac(key.nonceKey(), Sha256.of(request), plaintext);
    byte[] nonce = Arrays.copyOf(mac, Aes256Gcm.NONCE_BYTES);
    byte[] stored = Arrays.copyOf(nonce, plaintext.length + OVERHEAD_BYTES);
    aes.sealRepeatably(key.secret(), nonce, plaintext, stored, Aes256Gcm.NONCE_BYTES);
    return stored;
  }

  /**
   * Returns the plaintext of {@code stored}. A stored value does not name its generation, so the
   * keys are tried from the newest to the oldest.
   *
   * @throws DecryptionException if it was altered, or made under neither {@code key} nor an earlier
   *     generation of it
   */
  public byte[] open(DataKey key, byte[] stored) {
    if (stored.length < OVERHEAD_BYTES) {
      throw new DecryptionException("too short to be a stored value");
    }
    try {
      return aes.open(key.secret(), stored, stored, Aes256Gcm.NONCE_BYTES);
    } catch (DecryptionException e) {
      return open(key.previous().orElseThrow(() -> e), stored);
    }
  }
}
