package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.SecretHash;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.TeeException;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Keeps the verified master secret over a restart of the node, where its TEE can. What can't be
 * kept or read is told in the log, once, and stops nothing. Not thread-safe: for the tick alone.
 */
public final class SecretSeal {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  private final Optional<SealedSecrets> secrets;
  private SecretHash kept;
  private String reported = "";

  /** A seal over {@code secrets}; empty where nothing is kept. */
  public SecretSeal(Optional<SealedSecrets> secrets) {
    this.secrets = secrets;
  }

  /** The secret with the hash {@code onChain}, where it was kept. */
  Optional<MasterSecret> find(SecretHash onChain) {
    try {
      return secrets.flatMap(known -> known.find(onChain));
    } catch (TeeException e) {
      logFailure(e);
      return Optional.empty();
    }
  }

  /** Returns the kept secret that had {@code hash} before a rotation. */
  Optional<MasterSecret> successorOf(SecretHash hash) {
    try {
      return secrets.flatMap(known -> known.successorOf(hash));
    } catch (TeeException e) {
      logFailure(e);
      return Optional.empty();
    }
  }

  /** Keeps {@code secret}, and returns false if that failed. */
  boolean keep(VerifiedSecret secret) {
    if (secrets.isEmpty() || secret.hash().equals(kept)) {
      return true;
    }
    try {
      secrets.get().keep(secret.secret());
      kept = secret.hash();
      return true;
    } catch (TeeException e) {
      logFailure(e);
      return false;
    }
  }

  private void logFailure(TeeException failure) {
    if (!reported.equals(failure.getMessage())) {
      reported = failure.getMessage();
      LOG.log(
          Level.WARNING,
          "the master secret will not survive a restart of this node: {0}",
          failure.getMessage());
    }
  }
}
