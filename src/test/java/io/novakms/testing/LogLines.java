package io.novakms.testing;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Every line that is logged below one logger's name until this is closed, as {@code
 * java.util.logging} formats it, finest ones included.
 */
public final class LogLines implements AutoCloseable {
  private final Logger logger;
  private final Level levelBefore;
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Map<Level, List<String>> byLevel = new ConcurrentHashMap<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        private final SimpleFormatter formatter = new SimpleFormatter();

        @Override
        public void publish(LogRecord line) {
          String text = formatter.formatMessage(line);
          lines.add(text);
          byLevel.computeIfAbsent(line.getLevel(), any -> new CopyOnWriteArrayList<>()).add(text);
          if (line.getThrown() != null) {
            failures.add(line.getThrown());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  /** Starts to listen. */
  public LogLines(String name) {
    this.logger = Logger.getLogger(name);
    this.levelBefore = logger.getLevel();
    logger.setLevel(Level.ALL);
    handler.setLevel(Level.ALL);
    logger.addHandler(handler);
  }

  /** Returns the exceptions that were logged up to now. */
  public List<Throwable> failures() {
    return List.copyOf(failures);
  }

  /** What was logged up to now. */
  public List<String> lines() {
    return List.copyOf(lines);
  }

  /** Returns what was logged up to now at exactly this level. */
  public List<String> lines(Level level) {
    return List.copyOf(byLevel.getOrDefault(level, List.of()));
  }

  @Override
  public void close() {
    logger.removeHandler(handler);
    logger.setLevel(levelBefore);
  }
}
