package io.novakms.cli.audit;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads times as ISO 8601, {@code date}, {@code git} and {@code journalctl} write them. */
final class ZonedTimes {
  private static final Pattern TIME =
      Pattern.compile(
          "(?i)(?:[a-z]{3} )?(\\d{4}-\\d\\d-\\d\\d)(?:T| +)([\\d:.,]+) *"
              + "(?:Z|UTC|GMT|([+-][\\d:]+)(?: [a-z]{3,5})?)");

  private ZonedTimes() {}

  /** Returns the time, or nothing if it is malformed or has no zone. */
  static Optional<Instant> parse(String text) {
    Matcher time = TIME.matcher(text);
    if (!time.matches()) {
      return Optional.empty();
    }
    try {
      ZoneOffset zone = time.group(3) == null ? ZoneOffset.UTC : ZoneOffset.of(time.group(3));
      String local = time.group(1) + "T" + time.group(2).replace(',', '.');
      return Optional.of(LocalDateTime.parse(local).toInstant(zone));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
