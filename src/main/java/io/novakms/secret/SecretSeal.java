package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskStalledException;
import io.novakms.model.SecretHash;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.TeeException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps the verified master secret over a restart of the node, if its TEE can. A failed write is
 * logged once and stops nothing. A failed read throws {@link UnreadableException}, because the file
 * may hold the cluster's secret, or a later generation of it. Not thread-safe: for the tick alone.
 */
final class SecretSeal {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  private final Optional<SealedSecrets> secrets;
  private SecretHash kept;
  private SecretHash failed;
  private String reported = "";

  /** The kept secrets could not be read. The message says why, and what to do. */
  static final class UnreadableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private UnreadableException(TeeException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Creates a seal over {@code secrets}, which is empty if nothing is kept. */
  SecretSeal(Optional<SealedSecrets> secrets) {
    this.secrets = secrets;
  }

  /** Returns the kept secret with this hash. */
  Optional<MasterSecret> find(SecretHash hash) {
    return read(known -> known.find(hash));
  }

  /** Returns the kept secret that had {@code hash} before a rotation. */
  Optional<MasterSecret> successorOf(SecretHash hash) {
    return read(known -> known.successorOf(hash));
  }

  /**
   * Returns the secret that was served last. If its file is lost, a rotation's candidate still
   * contains it.
   */
  Optional<MasterSecret> latest() {
    return read(known -> known.latest().or(() -> baseOfLatest(known.candidates())));
  }

  private static Optional<MasterSecret> baseOfLatest(List<SealedSecrets.Candidate> candidates) {
    List<MasterSecret> all = candidates.stream().map(SealedSecrets.Candidate::secret).toList();
    try {
      return all.stream().reduce((earlier, later) -> later).flatMap(MasterSecret::beforeRotation);
    } finally {
      all.forEach(MasterSecret::destroy);
    }
  }

  private Optional<MasterSecret> read(Function<SealedSecrets, Optional<MasterSecret>> query) {
    try {
      return secrets.flatMap(query);
    } catch (TeeException e) {
      throw new UnreadableException(e);
    }
  }

  /**
   * Keeps {@code secret}, and returns false if that failed.
   *
   * @throws DiskStalledException if the first attempt hangs, so that the secret is not served
   *     before it is kept
   */
  boolean keep(VerifiedSecret secret) {
    if (secrets.isEmpty() || secret.hash().equals(kept)) {
      return true;
    }
    try {
      secrets.get().keep(secret.secret());
      kept = secret.hash();
      return true;
    } catch (TeeException e) {
      failed = secret.hash();
      logFailure(e);
      return false;
    } catch (DiskStalledException e) {
      // After a failure the node serves without the file, and only tries again.
      if (secret.hash().equals(failed)) {
        return false;
      }
      throw e;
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
