package io.novakms.wiring.server;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Lets a node log while a signal ends its process. Java's own logging, which Payara has, takes away
 * all handlers then, at the same time as the server ends the application: what the node could not
 * hand over to others would be in no log.
 */
final class LogAtStop {
  private static final int TRIES = 100;
  private static final long MILLIS = 10;

  private final Logger root = LogManager.getLogManager().getLogger("");
  private final List<Handler> handlers;
  private final AtomicBoolean done = new AtomicBoolean();

  /** Remembers which handlers there are; called while the server runs. */
  LogAtStop() {
    this.handlers = List.of(root.getHandlers());
  }

  /** Gives them back where Java has taken them away, which it does once. */
  void putBack() {
    boolean takesThem = LogManager.getLogManager().getClass() == LogManager.class;
    if (takesThem && isProcessEnding() && done.compareAndSet(false, true) && areGone()) {
      handlers.forEach(handler -> root.addHandler(new OwnLines(handler)));
    }
  }

  /**
   * The node's lines alone: Payara writes a stack trace for each connection that ends after the
   * application has.
   */
  private static final class OwnLines extends Handler {
    private final Handler handler;

    OwnLines(Handler handler) {
      this.handler = handler;
    }

    @Override
    public void publish(LogRecord line) {
      if (String.valueOf(line.getLoggerName()).startsWith("io.novakms.")) {
        handler.publish(line);
      }
    }

    @Override
    public void flush() {
      handler.flush();
    }

    @Override
    public void close() {
      handler.close();
    }
  }

  /** Java begins with it as soon as the process ends, and is done in no time. */
  private boolean areGone() {
    try {
      for (int i = 0; i < TRIES && root.getHandlers().length > 0; i++) {
        Thread.sleep(MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return root.getHandlers().length == 0;
  }

  static boolean isProcessEnding() {
    Thread none = new Thread(() -> {});
    try {
      Runtime.getRuntime().addShutdownHook(none);
      Runtime.getRuntime().removeShutdownHook(none);
      return false;
    } catch (IllegalStateException e) {
      return true;
    }
  }
}
