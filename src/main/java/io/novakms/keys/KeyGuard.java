package io.novakms.keys;

import io.novakms.model.AppId;
import io.novakms.secret.VerifiedSecret;

/**
 * Sees every derivation and signature of an instance, except {@linkplain KeyUse#isProbe probes}.
 * The methods use only this node's memory, and never wait.
 */
public interface KeyGuard {
  /** Refuses and notes nothing; for the warm-up, whose keys belong to no app. */
  KeyGuard NONE =
      new KeyGuard() {
        @Override
        public void check(VerifiedSecret secret, KeyUse use) {}

        @Override
        public void checkDefault(VerifiedSecret secret, AppId app) {}

        @Override
        public void checkDefaultPublicKey(VerifiedSecret secret, KeyUse key) {}

        @Override
        public void note(KeyUse use) {}

        @Override
        public void notePublicKey(KeyUse key, boolean isDefault) {}

        @Override
        public void noteSecret(AppId app, String name) {}
      };

  /**
   * Runs before the key's policy and budgets are checked.
   *
   * @throws io.novakms.model.KmsException to refuse the key
   */
  void check(VerifiedSecret secret, KeyUse use);

  /**
   * Runs if the caller has named no generation and says so, also for a public key.
   *
   * @throws io.novakms.model.KmsException to refuse generation 0
   */
  void checkDefault(VerifiedSecret secret, AppId app);

  /**
   * Runs after {@link #checkDefault}, if the caller asks only for the public half of {@code key}.
   *
   * @throws io.novakms.model.KmsException to refuse it
   */
  void checkDefaultPublicKey(VerifiedSecret secret, KeyUse key);

  /** Runs once the key was derived or has signed. Must not throw. */
  void note(KeyUse use);

  /**
   * Runs once an instance has fetched the public half of a signing key. Must not throw.
   *
   * @param isDefault whether it named no generation, so that a minimum would refuse it
   */
  void notePublicKey(KeyUse key, boolean isDefault);

  /** Runs once an instance has read the secret {@code name}. Must not throw. */
  void noteSecret(AppId app, String name);
}
