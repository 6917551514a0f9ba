package io.novakms.cli;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Shows the log of a node that runs inside the command on standard error. */
final class NodeLog extends Handler {
  private final Logger logger = Logger.getLogger("io.novakms");
  private final Output output;

  private NodeLog(Output output) {
    this.output = output;
  }

  /** Shows errors, or every line if {@code isVerbose}, until it is closed. */
  static NodeLog show(Output output, boolean isVerbose) {
    NodeLog log = new NodeLog(output);
    log.setLevel(isVerbose ? Level.INFO : Level.SEVERE);
    log.setFormatter(new SimpleFormatter());
    log.logger.addHandler(log);
    return log;
  }

  @Override
  public void publish(LogRecord line) {
    if (isLoggable(line)) {
      String cause = line.getThrown() == null ? "" : " (" + line.getThrown() + ")";
      output.progress(line.getLevel() + " " + getFormatter().formatMessage(line) + cause);
    }
  }

  @Override
  public void flush() {
    // Standard error is not buffered.
  }

  @Override
  public void close() {
    logger.removeHandler(this);
  }
}
