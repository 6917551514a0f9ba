package io.novakms.secret;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SyncMac;
import io.novakms.model.Require;
import io.novakms.model.SecretHash;

/**
 * A master secret whose hash was read from the chain. Only {@link MasterSecretReconciler} makes
 * instances, so an instance is proof of that check; but see {@link #throwawayForWarmUp}.
 */
public final class VerifiedSecret {
  private final MasterSecret secret;
  private final SyncMac syncMac;

  VerifiedSecret(MasterSecret secret, SecretHash onChain) {
    Require.that(secret.hash().equals(onChain), "the secret's hash is not the chain's");
    this.secret = secret;
    this.syncMac = secret.keys().syncMac();
  }

  /**
   * A random secret that no chain shows and nobody else has, for the requests that a node sends
   * itself. No gate opens with it.
   */
  public static VerifiedSecret throwawayForWarmUp(CryptoProviders crypto) {
    MasterSecret secret = MasterSecret.of(crypto.randomBytes(MasterSecret.BYTES), crypto);
    return new VerifiedSecret(secret, secret.hash());
  }

  /** The secret itself: for sealing it to another verified member. */
  public MasterSecret secret() {
    return secret;
  }

  /** The hash that the chain shows. */
  public SecretHash hash() {
    return secret.hash();
  }

  /** Returns the newest generation's keys, from which the cluster's own keys come. */
  public KeyDerivation keys() {
    return secret.keys();
  }

  /** Returns the keys of a generation from 0 to {@link #generation}, for apps. */
  public KeyDerivation keys(int generation) {
    return secret.keys(generation);
  }

  /** Returns the newest generation: 0 if the secret was never rotated. */
  public int generation() {
    return secret.generation();
  }

  /** Returns whether {@code other} is the hash of this secret, now or before a rotation. */
  public boolean continues(SecretHash other) {
    return secret.continues(other);
  }

  /** Signs and verifies requests between nodes. */
  public SyncMac syncMac() {
    return syncMac;
  }

  /** The hash, which is public; never the secret. */
  @Override
  public String toString() {
    return "VerifiedSecret[" + hash() + "]";
  }
}
