package io.novakms.node;

import io.novakms.audit.AuditStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Finds what keeps a node's audit log from recording or keeping its events. */
final class AuditFindings {
  private static final Duration MIN_RETENTION = Duration.ofDays(1);

  private AuditFindings() {}

  static Optional<Finding> notWritten(AuditStatus audit) {
    return new Finding(
            "audit_not_written",
            audit.refusesApps() ? Finding.Severity.CRITICAL : Finding.Severity.WARNING,
            "The audit log can't be written.",
            audit.refusesApps()
                ? "The node refuses apps with 503, because KMS_AUDIT_REQUIRED is true."
                : "The node serves requests that may leave no record.",
            "Check the space and the owner of the audit files, and the program that reads the"
                + " node's output. See 'If the log cannot be written' in docs/reference/audit.md.")
        .onlyIf(audit.output().failing());
  }

  static Optional<Finding> shortRetention(AuditStatus audit, Instant now) {
    return Finding.warning(
            "audit_retention_short",
            "The audit files are full, and cover less than a day.",
            "Events may be deleted before anyone has copied them.",
            "Copy the files now, and see with 'nova-kms audit' which app fills them. If its"
                + " load is normal, raise KMS_AUDIT_LOG_BYTES or enlarge the volume.")
        .onlyIf(audit.fullSince().filter(now.minus(MIN_RETENTION)::isBefore).isPresent());
  }
}
