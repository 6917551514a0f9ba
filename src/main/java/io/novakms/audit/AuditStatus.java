package io.novakms.audit;

import io.novakms.crypto.Sha256;
import io.novakms.diagnostics.LogOutput;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of a node's audit log.
 *
 * @param refusesApps whether the log is failing and {@code KMS_AUDIT_REQUIRED} is set
 * @param runSha256 see {@link #hashOfRun}
 * @param seq the highest number of an event whose request may have been answered
 * @param leftOut the refusals of unregistered callers that this run has only counted
 * @param fullSince see {@link AuditOutput#fullSince}
 */
public record AuditStatus(
    LogOutput.Status output,
    boolean refusesApps,
    String runSha256,
    long seq,
    long leftOut,
    Optional<Instant> fullSince) {
  /** Returns the public name of a run. With the id itself, an app could imitate its events. */
  public static String hashOfRun(String id) {
    return Sha256.hexOf(id);
  }
}
