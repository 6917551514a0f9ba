package io.novakms.secret.custody;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.secret.VerifiedSecret;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The custody file of the verified secret: made once for each secret, again where it could not be
 * made. One thread makes it; all may read. If the secret was the candidate of a rotation, the file
 * that the operator received for it becomes the current one.
 */
final class CurrentFile {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  private final KmsConfig.Custody settings;
  private final CustodyFileMaker maker;
  private final AtomicReference<CustodyFile> candidate = new AtomicReference<>();
  private volatile CustodyFile file;
  private volatile String whyNone = "this node has not verified its master secret yet";

  /** None yet. */
  CurrentFile(KmsConfig.Custody settings, CustodyFileMaker maker) {
    this.settings = settings;
    this.maker = maker;
  }

  /** Makes the file of {@code secret}, where there are custodians and it is not made yet. */
  void keepOf(VerifiedSecret secret) {
    CustodyFile now = file;
    if (!settings.isOn() || isOf(now, secret.secret())) {
      return;
    }
    try {
      CustodyFile prepared = candidate.get();
      CustodyFile made = isOf(prepared, secret.secret()) ? prepared : maker.make(secret.secret());
      file = made;
      LOG.log(
          Level.INFO,
          "made custody file {0}: {1} of {2} shares restore the master secret {3}",
          made.digest(),
          made.threshold(),
          made.entries().size(),
          secret.hash());
    } catch (KmsException e) {
      // If the chain or the TEE did not answer, the next tick may succeed.
      file = null;
      if (!whyNone.equals(e.getMessage())) {
        LOG.log(Level.WARNING, "no custody file could be made: " + e.getMessage());
      }
      whyNone = e.getMessage();
    }
  }

  /** See {@link Custody#fileForCandidate}. */
  Optional<CustodyFile> ofCandidate(MasterSecret secret) {
    if (!settings.isOn()) {
      return Optional.empty();
    }
    CustodyFile known = candidate.get();
    if (isOf(known, secret)) {
      return Optional.of(known);
    }
    // No lock is held while the TEE signs. Of two concurrent callers, both get the first file.
    CustodyFile made = maker.make(secret);
    return Optional.of(candidate.updateAndGet(other -> isOf(other, secret) ? other : made));
  }

  private static boolean isOf(CustodyFile file, MasterSecret secret) {
    return file != null && file.cluster().secretHash().equals(secret.hash());
  }

  /** The file; empty where there is none yet. */
  Optional<CustodyFile> find() {
    return Optional.ofNullable(file);
  }

  /**
   * The file.
   *
   * @throws KmsException NOT_FOUND where there are no custodians; UNAVAILABLE where there is no
   *     file yet, with the reason
   */
  CustodyFile require() {
    if (!settings.isOn()) {
      throw new KmsException(Kind.NOT_FOUND, "this node has no custodians (KMS_CUSTODIANS)");
    }
    return find()
        .orElseThrow(() -> KmsException.unavailable("there is no custody file yet: " + whyNone));
  }
}
