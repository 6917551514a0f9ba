package io.novakms.audit;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;

/**
 * Writes the lines of the audit log as a {@link SimpleFormatter} does with the format of {@code
 * micro-logging.properties}. That one parses its format for each line, which takes a twentieth of a
 * request's time. It also translates the level, which this class writes in English. Thread-safe.
 */
public final class QuickFormatter extends Formatter {
  private final DateTimeFormatter time =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSZ", Locale.ROOT)
          .withZone(ZoneId.systemDefault());
  private final Formatter usual;

  /** One that leaves all other lines to {@code usual}. */
  QuickFormatter(Formatter usual) {
    this.usual = usual;
  }

  /**
   * Has {@code handler} write the audit log this way, if its lines stay the same by that.
   *
   * @return undoes it, so that the server keeps no class of an application that has ended
   */
  public static Runnable install(Handler handler) {
    Formatter usual = handler.getFormatter();
    QuickFormatter quick = new QuickFormatter(usual);
    LogRecord sample = new LogRecord(Level.INFO, "{}");
    sample.setLoggerName(AuditLog.LOGGER);
    if (!(usual instanceof SimpleFormatter)
        || !quick.format(sample).equals(quick.withEnglishLevel(sample))) {
      return () -> {};
    }
    handler.setFormatter(quick);
    return () -> handler.setFormatter(usual);
  }

  @Override
  public String format(LogRecord line) {
    if (!AuditLog.LOGGER.equals(line.getLoggerName())) {
      // A message or an exception may quote a caller's text, which must not pass for an event.
      return withEnglishLevel(line).replace(AuditLog.EVENT_START, "{ \"time\":\"");
    }
    return time.format(line.getInstant())
        + (" INFO    [" + AuditLog.LOGGER + "] ")
        + line.getMessage()
        + System.lineSeparator();
  }

  private String withEnglishLevel(LogRecord line) {
    String text = usual.format(line);
    String translated = " %-7s [".formatted(line.getLevel().getLocalizedName());
    int at = text.indexOf(' ');
    return text.startsWith(translated, at)
        ? text.substring(0, at)
            + " %-7s [".formatted(line.getLevel().getName())
            + text.substring(at + translated.length())
        : text;
  }
}
