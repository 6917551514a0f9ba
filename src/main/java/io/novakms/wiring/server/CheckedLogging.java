package io.novakms.wiring.server;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.logging.ConsoleHandler;
import java.util.logging.ErrorManager;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Logs to the handlers that the operator configured, and finds out whether they failed. */
final class CheckedLogging {
  private static final OutputStream STANDARD_ERROR = new FileOutputStream(FileDescriptor.err);

  private final List<Handler> consoles =
      handlers(LogManager.getLogManager().getLogger("")).stream()
          .filter(handler -> handler.getClass() == ConsoleHandler.class)
          .toList();

  /** Returns whether {@code logger} has a handler, and none of its handlers reported an error. */
  boolean log(Logger logger, List<LogRecord> lines) {
    List<LogRecord> wanted =
        logger.getFilter() == null
            ? lines
            : lines.stream().filter(logger.getFilter()::isLoggable).toList();
    List<Handler> handlers = handlers(logger);
    if (handlers.isEmpty() && logger.getUseParentHandlers() && LogAtStop.isProcessEnding()) {
      // Java has removed them, and requests arrive before LogAtStop puts them back.
      handlers = consoles;
    }
    boolean isWritten = !handlers.isEmpty();
    for (Handler handler : handlers) {
      boolean isConsole = handler.getClass() == ConsoleHandler.class;
      isWritten &= isConsole ? print(handler, wanted) : publish(handler, wanted);
    }
    return isWritten;
  }

  private static List<Handler> handlers(Logger logger) {
    List<Handler> handlers = new ArrayList<>();
    for (Logger at = logger; at != null; at = at.getUseParentHandlers() ? at.getParent() : null) {
      Collections.addAll(handlers, at.getHandlers());
    }
    return handlers;
  }

  /**
   * Writes what a {@link ConsoleHandler} would. The handler itself prints to {@code System.err},
   * which swallows errors, and whose error flag can never be cleared again.
   */
  private static boolean print(Handler console, List<LogRecord> lines) {
    StringBuilder text = new StringBuilder();
    lines.stream()
        .filter(console::isLoggable)
        .map(console.getFormatter()::format)
        .forEach(text::append);
    String encoding = console.getEncoding();
    Charset charset = encoding == null ? Charset.defaultCharset() : Charset.forName(encoding);
    try {
      STANDARD_ERROR.write(text.toString().getBytes(charset));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The error manager is put back at once, so that the server keeps no class of this WAR. */
  private static boolean publish(Handler handler, List<LogRecord> lines) {
    ErrorWatch watch = new ErrorWatch(handler.getErrorManager());
    handler.setErrorManager(watch);
    try {
      lines.forEach(handler::publish);
      return !watch.hasError;
    } finally {
      handler.setErrorManager(watch.usual);
    }
  }

  /** Notes that a handler has reported an error, and passes the report on. */
  private static final class ErrorWatch extends ErrorManager {
    private final ErrorManager usual;
    private volatile boolean hasError;

    ErrorWatch(ErrorManager usual) {
      this.usual = usual;
    }

    @Override
    public void error(String message, Exception cause, int code) {
      hasError = true;
      usual.error(message, cause, code);
    }
  }
}
