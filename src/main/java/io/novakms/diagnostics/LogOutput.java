package io.novakms.diagnostics;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * The way from a node to the server's logging. That logging can block, for example on a pipe that
 * nobody reads, and it hides write errors. In a server, this interface bounds the wait and reports
 * the errors. Implementations are thread-safe.
 */
public interface LogOutput {
  /** Logs on the calling thread and notices no failure. It is used outside of servers. */
  LogOutput DIRECT =
      new LogOutput() {
        @Override
        public void write(Runnable line) {
          line.run();
        }

        @Override
        public BooleanSupplier enqueue(Logger logger, List<LogRecord> lines) {
          lines.forEach(logger::log);
          return () -> true;
        }

        @Override
        public Status status() {
          return new Status(false, 0);
        }
      };

  /**
   * The state of an output.
   *
   * @param failing whether it is blocked now, or its latest write failed
   * @param lostLines how many lines were dropped or failed to be written since the start
   */
  record Status(boolean failing, long lostLines) {}

  /** Runs {@code line}, which logs one line. */
  void write(Runnable line);

  /**
   * Logs {@code lines} to {@code logger}. Lines are written in the order of the calls.
   *
   * @return waits for them, and says whether they are known to be written. After false, they may
   *     still be written later
   */
  BooleanSupplier enqueue(Logger logger, List<LogRecord> lines);

  /** Returns the current state, without waiting. */
  Status status();
}
