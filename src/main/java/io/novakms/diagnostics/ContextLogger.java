package io.novakms.diagnostics;

import java.util.ResourceBundle;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Puts the context of the current thread before each line. The name of a context has nothing in it
 * that {@link java.text.MessageFormat} would take for its own.
 *
 * <p>It also applies {@link LogLevels}, without changing the server's logging. Each server filters
 * by level in its loggers and again in its handlers, and resets those levels at times of its own. A
 * debug line that the server would drop is therefore passed on at INFO, marked with {@code DEBUG}.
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
    return LogContext.levels()
        .of(getName())
        .map(least -> level.getSeverity() >= least.getSeverity())
        .orElseGet(() -> target.isLoggable(level));
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
    Level actual = LogContext.level(level, message, thrown);
    if (isLoggable(actual)) {
      write(actual, message, (passed, text) -> target.log(passed, bundle, text, thrown));
    }
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... parameters) {
    Level actual = LogContext.level(level, format, null);
    if (isLoggable(actual)) {
      Object[] fixed =
          parameters == null ? null : Stream.of(parameters).map(ContextLogger::fixed).toArray();
      write(actual, format, (passed, text) -> target.log(passed, bundle, text, fixed));
    }
  }

  private void write(Level level, String message, BiConsumer<Level, String> log) {
    Level passed = level == Level.DEBUG && !target.isLoggable(level) ? Level.INFO : level;
    String text = (level == passed ? "" : level + " ") + inContext(message);
    LogContext.output().write(() -> log.accept(passed, text));
  }

  /** Another thread formats the line, and must not need a lock that the caller holds. */
  private static Object fixed(Object parameter) {
    return parameter instanceof Number ? parameter : String.valueOf(parameter);
  }

  private static String inContext(String message) {
    return LogContext.current().map(context -> "[" + context + "] " + message).orElse(message);
  }
}
