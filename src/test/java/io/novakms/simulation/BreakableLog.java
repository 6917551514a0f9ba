package io.novakms.simulation;

import io.novakms.diagnostics.LogOutput;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** An output that writes at once, until a test breaks it. */
final class BreakableLog implements LogOutput {
  private volatile boolean isBroken;

  void fail() {
    isBroken = true;
  }

  @Override
  public void write(Runnable line) {
    line.run();
  }

  @Override
  public BooleanSupplier enqueue(Logger logger, List<LogRecord> lines) {
    // The simulation checks that every response has its line, so a lost line is still counted.
    boolean isWritten = DIRECT.enqueue(logger, lines).getAsBoolean() && !isBroken;
    return () -> isWritten;
  }

  @Override
  public Status status() {
    return new Status(isBroken, 0);
  }
}
