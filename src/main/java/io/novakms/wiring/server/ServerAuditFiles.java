package io.novakms.wiring.server;

import io.novakms.audit.AuditOutput;
import io.novakms.audit.LoggerOutput;
import io.novakms.diagnostics.LogOutput;
import java.io.File;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.logging.FileHandler;
import java.util.logging.Handler;
import java.util.logging.LogManager;

/**
 * Passes events to a log handler of the server that writes the files of {@code AUDIT_LOG}. {@code
 * configure.sh} installs one if it is given a {@code server.env}.
 */
final class ServerAuditFiles implements AuditOutput {
  private final AuditFiles files;
  private final LoggerOutput logging;
  private final BoundedLogOutput upkeep = new BoundedLogOutput("nova-kms-audit-files");
  private volatile Optional<Instant> fullSince = Optional.empty();

  ServerAuditFiles(AuditFiles files, LoggerOutput logging) {
    this.files = files;
    this.logging = logging;
  }

  /** Returns whether one of {@code handlers}, or a handler behind one, writes these very files. */
  static boolean areWrittenBy(Handler[] handlers, AuditFiles files) {
    for (Handler handler : handlers) {
      if (fileOf(handler).filter(file -> isSame(file, files.base().toFile())).isPresent()
          || property(handler, "getHandlers") instanceof Handler[] nested
              && areWrittenBy(nested, files)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean isOn() {
    return logging.isOn();
  }

  @Override
  public BooleanSupplier append(List<String> lines) {
    return logging.append(lines);
  }

  @Override
  public LogOutput.Status status() {
    return logging.status();
  }

  @Override
  public Optional<Instant> fullSince() {
    return fullSince;
  }

  @Override
  public void maintain() {
    upkeep.enqueue(
        1,
        () -> {
          fullSince = files.isFull() ? files.oldestTime() : Optional.empty();
          return true;
        });
  }

  /** Java's handler, which Payara uses, shows its file only in the configuration. */
  private static Optional<File> fileOf(Handler handler) {
    if (handler instanceof FileHandler) {
      String key = handler.getClass().getName() + ".pattern";
      return Optional.ofNullable(LogManager.getLogManager().getProperty(key))
          .map(pattern -> new File(pattern.strip().replaceFirst("\\.%g$", "").replace("%%", "%")));
    }
    return property(handler, "getFile") instanceof File file ? Optional.of(file) : Optional.empty();
  }

  /** Calls a public getter of WildFly's handlers. Returns null if this handler lacks it. */
  private static Object property(Handler handler, String getter) {
    try {
      return handler.getClass().getMethod(getter).invoke(handler);
    } catch (ReflectiveOperationException e) {
      return null;
    }
  }

  private static boolean isSame(File one, File other) {
    try {
      return one.getCanonicalFile().equals(other.getCanonicalFile());
    } catch (IOException e) {
      return one.equals(other);
    }
  }
}
