package io.novakms.crypto;

import io.novakms.model.HybridPublicKey;
import java.util.Arrays;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;

/**
 * Single messages of HPKE (RFC 9180) in base mode, with MLKEM1024-P384 (draft-ietf-hpke-pq),
 * HKDF-SHA384 and AES-256-GCM. A message stays secret unless both ML-KEM and P-384 are broken. It
 * proves nothing about its sender. Safe for use by many threads.
 *
 * @param providers supplies all randomness
 */
public record Hpke(CryptoProviders providers) {
  private static final int SEED_BYTES = 32;

  /** An encapsulation uses 32 random bytes for ML-KEM, and 48 for P-384. */
  private static final int ENCAPSULATION_RANDOM_BYTES = 80;

  private static final byte[] NO_ASSOCIATED_DATA = {};

  /** Returns a fresh key pair. */
  public HybridKeyPair generate() {
    return Wipe.after(providers.randomBytes(SEED_BYTES), this::importSeed);
  }

  /**
   * Returns the key pair whose private key is {@code seed}.
   *
   * @throws IllegalArgumentException if it does not have 32 bytes
   */
  public HybridKeyPair importSeed(byte[] seed) {
    HPKE suite = suite();
    byte[] encoded = suite.serializePublicKey(suite.deserializePrivateKey(seed, null).getPublic());
    return new HybridKeyPair(seed, HybridPublicKey.of(encoded));
  }

  /** Seals {@code plaintext}, which then opens only with the same {@code info}. */
  HybridBox seal(HybridPublicKey receiver, byte[] info, byte[] plaintext) {
    HPKE suite = suite();
    byte[] randomness = providers.randomBytes(ENCAPSULATION_RANDOM_BYTES);
    try {
      HPKEContextWithEncapsulation context =
          suite.setupBaseS(suite.deserializePublicKey(receiver.bytes()), info, randomness);
      return new HybridBox(context.getEncapsulation(), context.seal(NO_ASSOCIATED_DATA, plaintext));
    } catch (InvalidCipherTextException e) {
      throw new IllegalStateException("HPKE could not encrypt", e);
    } finally {
      Arrays.fill(randomness, (byte) 0);
    }
  }

  /**
   * Returns the plaintext, which the caller wipes.
   *
   * @throws DecryptionException if the box was altered, or sealed for another key or info
   */
  byte[] open(HybridKeyPair receiver, byte[] info, HybridBox box) {
    return open(receiver, info, box.enc(), NO_ASSOCIATED_DATA, box.ciphertext());
  }

  /** Opens a message with associated data, as the published vectors have. */
  byte[] open(HybridKeyPair receiver, byte[] info, byte[] enc, byte[] data, byte[] ciphertext) {
    HPKE suite = suite();
    byte[] seed = receiver.copy();
    try {
      return suite
          .setupBaseR(enc, suite.deserializePrivateKey(seed, null), info)
          .open(data, ciphertext);
    } catch (InvalidCipherTextException e) {
      throw new DecryptionException("the box was altered, or sealed for another receiver");
    } finally {
      Arrays.fill(seed, (byte) 0);
    }
  }

  /** Bouncy Castle's object has state, so each operation gets its own. */
  private static HPKE suite() {
    return new HPKE(
        HPKE.mode_base, HPKE.kem_MLKEM1024_P384, HPKE.kdf_HKDF_SHA384, HPKE.aead_AES_GCM256);
  }
}
