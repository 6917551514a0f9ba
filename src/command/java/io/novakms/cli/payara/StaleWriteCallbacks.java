package io.novakms.cli.payara;

import java.lang.Thread.UncaughtExceptionHandler;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps one harmless fault of Payara out of the log. If a connection breaks just before a write,
 * Payara queues a callback and then recycles the response. The callback fails in Payara's own
 * thread before it reaches the application, so only a handler of uncaught exceptions can see it.
 */
record StaleWriteCallbacks(Optional<UncaughtExceptionHandler> former)
    implements UncaughtExceptionHandler {
  private static final String CALLBACK =
      "org.apache.catalina.connector.OutputBuffer$WriteHandlerImpl";

  /** Ignores that fault for the life of the server. All others are reported as before. */
  static void ignore() {
    Thread.setDefaultUncaughtExceptionHandler(
        new StaleWriteCallbacks(Optional.ofNullable(Thread.getDefaultUncaughtExceptionHandler())));
  }

  @Override
  public void uncaughtException(Thread thread, Throwable fault) {
    if (!isStaleCallback(fault)) {
      former.orElse(StaleWriteCallbacks::print).uncaughtException(thread, fault);
    }
  }

  private static boolean isStaleCallback(Throwable fault) {
    return fault instanceof NullPointerException
        && Stream.of(fault.getStackTrace())
            .limit(1)
            .anyMatch(top -> CALLBACK.equals(top.getClassName()));
  }

  /** Prints what the JVM prints without a handler. */
  private static void print(Thread thread, Throwable fault) {
    System.err.print("Exception in thread \"" + thread.getName() + "\" ");
    fault.printStackTrace(System.err);
  }
}
