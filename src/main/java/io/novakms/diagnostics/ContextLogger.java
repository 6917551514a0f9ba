package io.novakms.diagnostics;

import java.util.ResourceBundle;
import java.util.stream.Stream;

/**
 * Puts the context of the current thread before each line. The name of a context has nothing in it
 * that {@link java.text.MessageFormat} would take for its own.
 *
 * @param target writes the lines
 */
record ContextLogger(System.Logger target) implements System.Logger {
  @Override
  public String getName() {
    return target.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return target.isLoggable(level);
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
    Level actual = LogContext.level(level, message, thrown);
    if (isLoggable(actual)) {
      String text = inContext(message);
      LogContext.output().write(() -> target.log(actual, bundle, text, thrown));
    }
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... parameters) {
    Level actual = LogContext.level(level, format, null);
    if (isLoggable(actual)) {
      String text = inContext(format);
      Object[] fixed =
          parameters == null ? null : Stream.of(parameters).map(ContextLogger::fixed).toArray();
      LogContext.output().write(() -> target.log(actual, bundle, text, fixed));
    }
  }

  /** Another thread formats the line, and must not need a lock that the caller holds. */
  private static Object fixed(Object parameter) {
    return parameter instanceof Number ? parameter : String.valueOf(parameter);
  }

  private static String inContext(String message) {
    return LogContext.current().map(context -> "[" + context + "] " + message).orElse(message);
  }
}
