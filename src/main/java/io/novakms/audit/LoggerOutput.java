package io.novakms.audit;

import io.novakms.diagnostics.LogOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Passes events to the server's logging at the level INFO. It uses a plain {@link Logger}, because
 * {@code System.Logger} would look up the calling code, which is a third of a line's cost.
 */
public record LoggerOutput(Logger logger, LogOutput output) implements AuditOutput {
  private static final Logger AUDIT = Logger.getLogger(AuditLog.LOGGER);

  /** Creates an output to the logger {@value AuditLog#LOGGER}. */
  public LoggerOutput(LogOutput output) {
    this(AUDIT, output);
  }

  @Override
  public boolean isOn() {
    return logger.isLoggable(Level.INFO);
  }

  @Override
  public BooleanSupplier append(List<String> lines) {
    List<LogRecord> records = new ArrayList<>(lines.size());
    for (String line : lines) {
      LogRecord record = new LogRecord(Level.INFO, line);
      record.setLoggerName(AuditLog.LOGGER);
      record.setSourceClassName(AuditLog.LOGGER);
      records.add(record);
    }
    return output.enqueue(logger, records);
  }

  @Override
  public LogOutput.Status status() {
    return output.status();
  }
}
