package io.novakms.tee;

import io.novakms.model.Require;

/**
 * The encrypted part of an envelope.
 *
 * @param nonce 12 bytes
 * @param ciphertext the AES-256-GCM ciphertext with its 16-byte tag behind it
 */
@SuppressWarnings("ArrayRecordComponent")
public record EncryptedPayload(byte[] nonce, byte[] ciphertext) {
  /** Checks the lengths. */
  public EncryptedPayload {
    if (nonce.length != 12) {
      throw new IllegalArgumentException("the nonce must be 12 bytes, not " + nonce.length);
    }
    Require.that(ciphertext.length >= 16, "the ciphertext must include a tag of 16 bytes");
  }
}
