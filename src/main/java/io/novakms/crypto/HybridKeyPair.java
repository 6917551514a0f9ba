package io.novakms.crypto;

import io.novakms.model.HybridPublicKey;
import java.util.Arrays;
import javax.security.auth.Destroyable;

/** A key pair of {@link Hpke}. The private key is a seed of 32 bytes, and is never printed. */
public final class HybridKeyPair implements Destroyable {
  private final byte[] seed;
  private final HybridPublicKey publicKey;
  private boolean isDestroyed;

  HybridKeyPair(byte[] seed, HybridPublicKey publicKey) {
    this.seed = seed.clone();
    this.publicKey = publicKey;
  }

  /** Returns the public key. */
  public HybridPublicKey publicKey() {
    return publicKey;
  }

  /** Overwrites the private key, which then opens nothing. */
  @Override
  public synchronized void destroy() {
    Arrays.fill(seed, (byte) 0);
    isDestroyed = true;
  }

  @Override
  public synchronized boolean isDestroyed() {
    return isDestroyed;
  }

  /** Returns the seed, which the caller wipes. */
  synchronized byte[] copy() {
    if (isDestroyed) {
      throw new DecryptionException("the private key was destroyed");
    }
    return seed.clone();
  }

  @Override
  public String toString() {
    return "(hidden)";
  }
}
