package io.novakms.wiring.server;

import java.util.List;
import java.util.Objects;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Ends a Payara whose first deployment of the node fails, if its launcher asks for that. Payara
 * would stay up without the node, and log that it is ready.
 *
 * <p>It watches Payara's log, which reports a failure in any part of the deployment while the
 * application's classes can still be loaded. It halts the process, because an orderly shutdown
 * waits for that deployment.
 */
final class FailedStart extends Handler {
  /** Set by a launcher whose server runs only this node. */
  private static final String ON_ANY_FAILURE = "kms.exit.on.failed.start";

  private static final String ON_INVALID_SETTINGS = "kms.exit.on.invalid.settings";

  /** Payara's id of the message "Exception during lifecycle processing". */
  private static final String DEPLOYMENT_FAILED = "NCLS-CORE-00026";

  /** {@code EX_CONFIG} of {@code sysexits.h}. */
  private static final int INVALID_SETTINGS = 78;

  private static final int OTHER_FAILURE = 1;
  private static final int MAX_CAUSES = 50;

  private FailedStart() {}

  /** Begins to watch the deployment. */
  static void watch() {
    if (PayaraProperties.isPayara() && Boolean.getBoolean(ON_ANY_FAILURE)) {
      root().addHandler(new FailedStart());
    }
  }

  /** Leaves later deployments to the administrator who makes them, and who sees their result. */
  static void stopWatching() {
    System.clearProperty(ON_ANY_FAILURE);
    Stream.of(root().getHandlers())
        .filter(FailedStart.class::isInstance)
        .forEach(root()::removeHandler);
  }

  /** Logs {@code faults} and ends the process, if the launcher asks for that. */
  static void afterInvalidSettings(String faults) {
    if (Boolean.getBoolean(ON_ANY_FAILURE) || Boolean.getBoolean(ON_INVALID_SETTINGS)) {
      halt(INVALID_SETTINGS, faults);
    }
  }

  /** Logs {@code failure} and ends the process, if the launcher asks for that. */
  static void after(String summary, Throwable failure) {
    if (Boolean.getBoolean(ON_ANY_FAILURE)) {
      halt(OTHER_FAILURE, summary + ", so the server ends: " + causeOf(failure));
    }
  }

  /**
   * Returns the node's own explanation among the server's wrappers, or else the innermost cause.
   */
  private static String causeOf(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    return causes.stream()
        .filter(cause -> cause.getClass().getName().startsWith("io.novakms."))
        .findFirst()
        .map(Throwable::getMessage)
        .orElseGet(causes.getLast()::toString);
  }

  private static void halt(int status, String cause) {
    // The node's loggers write on another thread, which could lose the line to the halt.
    LogRecord line = new LogRecord(Level.SEVERE, cause);
    line.setLoggerName("io.novakms.config");
    List<Handler> handlers = List.of(root().getHandlers());
    // Timers of the failed deployment keep logging. The filter drops their new lines, and the
    // console's monitor holds back those that have already passed it.
    handlers.forEach(handler -> handler.setFilter(line::equals));
    Handler console =
        handlers.stream().filter(ConsoleHandler.class::isInstance).findFirst().orElse(null);
    synchronized (console == null ? line : console) {
      root().log(line);
      handlers.forEach(Handler::flush);
      Runtime.getRuntime().halt(status);
    }
  }

  private static Logger root() {
    return LogManager.getLogManager().getLogger("");
  }

  @Override
  public void publish(LogRecord line) {
    if (DEPLOYMENT_FAILED.equals(line.getMessage()) && line.getThrown() != null) {
      after("the node can't start", line.getThrown());
    }
  }

  @Override
  public void flush() {
    // It writes nothing.
  }

  @Override
  public void close() {
    // It holds nothing.
  }
}
