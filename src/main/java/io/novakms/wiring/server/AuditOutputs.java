package io.novakms.wiring.server;

import io.novakms.audit.AuditOutput;
import io.novakms.audit.LoggerOutput;
import io.novakms.config.AuditDestinations;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.diagnostics.LogOutput;
import io.novakms.journal.JournalSetup;
import io.novakms.model.Ticker;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.logging.Logger;

/** Chooses where the audit events of a server's node go. */
final class AuditOutputs {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private AuditOutputs() {}

  /** Returns the output for these settings. Each destination has a thread of its own. */
  static AuditOutput open(KmsConfig config, Ticker ticker) {
    AuditDestinations settings = config.audit();
    LoggerOutput logging = new LoggerOutput(new BoundedLogOutput("nova-kms-audit"));
    Optional<AuditFiles> named = settings.file().map(Path::toAbsolutePath).map(AuditFiles::new);
    Optional<AuditFiles> own =
        named.filter(
            files -> !ServerAuditFiles.areWrittenBy(logging.logger().getHandlers(), files));
    if (own.isEmpty()) {
      if (!settings.stdout()) {
        LOG.log(
            Level.WARNING,
            "KMS_AUDIT_STDOUT=false has no effect, because the server's logging is the only"
                + " destination of audit events. See docs/reference/audit.md#where-the-log-goes");
      }
      return named.isPresent() ? new ServerAuditFiles(named.get(), logging) : logging;
    }
    AuditFiles files = own.get();
    long segmentBytes = JournalSetup.segmentBytesFor(config.store().maxValueBytes());
    Optional<JournalReserve> reserve =
        config
            .dataDir()
            .map(
                data ->
                    new JournalReserve(
                        files,
                        data.toAbsolutePath(),
                        JournalReserve.SEGMENTS * segmentBytes,
                        directory -> directory.toFile().getUsableSpace()));
    AuditOutput output =
        new FileAuditOutput(
            files,
            settings.totalBytes(),
            reserve,
            new BoundedLogOutput("nova-kms-audit-files"),
            ticker);
    return settings.stdout() ? new WithCopy(output, logging) : output;
  }

  /** Writes to both. An event counts as written only if neither has failed. */
  private record WithCopy(AuditOutput files, LoggerOutput logging) implements AuditOutput {
    @Override
    public boolean isOn() {
      return true;
    }

    @Override
    public BooleanSupplier append(List<String> lines) {
      BooleanSupplier written = files.append(lines);
      BooleanSupplier copied = wantsCopy() ? logging.append(lines) : () -> true;
      return () -> written.getAsBoolean() & copied.getAsBoolean();
    }

    @Override
    public LogOutput.Status status() {
      LogOutput.Status ofFiles = files.status();
      LogOutput.Status ofCopy = logging.status();
      return new LogOutput.Status(
          ofFiles.failing() || ofCopy.failing() && wantsCopy(),
          ofFiles.lostLines() + ofCopy.lostLines());
    }

    @Override
    public Optional<Instant> fullSince() {
      return files.fullSince();
    }

    @Override
    public void maintain() {
      files.maintain();
    }

    @Override
    public void release() {
      files.release();
    }

    /** A category without any handler keeps events out of the server's log on purpose. */
    private boolean wantsCopy() {
      Logger logger = logging.logger();
      return logging.isOn() && (logger.getUseParentHandlers() || logger.getHandlers().length > 0);
    }
  }
}
