package io.novakms.audit;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;

/**
 * Formats the times of log lines. Every request causes a line and {@link DateTimeFormatter} is
 * slow, so everything but the fraction is formatted only once a second. Thread-safe.
 */
final class Timestamps {
  private static final int NANOS_PER_SECOND = 1_000_000_000;

  private final Function<Instant, String> wholeSecond;
  private final IntUnaryOperator digits;
  private volatile Second latest = new Second(Long.MIN_VALUE, "", "");

  /** The text before and after the fraction of one second. */
  private record Second(long epochSecond, String before, String after) {}

  private Timestamps(Function<Instant, String> wholeSecond, IntUnaryOperator digits) {
    this.wholeSecond = wholeSecond;
    this.digits = digits;
  }

  /** Returns the format of {@link Instant#toString}. */
  static Timestamps utc() {
    return new Timestamps(Instant::toString, Timestamps::neededDigits);
  }

  /** Returns the format {@code 2027-01-31T12:00:00.000+0100}. */
  static Timestamps inZone(ZoneId zone) {
    DateTimeFormatter format =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssZ", Locale.ROOT).withZone(zone);
    return new Timestamps(format::format, nanos -> 3);
  }

  String format(Instant time) {
    Second second = second(time.getEpochSecond());
    int count = digits.applyAsInt(time.getNano());
    if (count == 0) {
      return second.before() + second.after();
    }
    // The added 1 preserves leading zeros.
    String fraction = Integer.toString(NANOS_PER_SECOND + time.getNano()).substring(1, 1 + count);
    return second.before() + '.' + fraction + second.after();
  }

  private Second second(long epochSecond) {
    Second second = latest;
    if (second.epochSecond() != epochSecond) {
      String text = wholeSecond.apply(Instant.ofEpochSecond(epochSecond));
      int end = text.lastIndexOf(':') + ":ss".length();
      second = new Second(epochSecond, text.substring(0, end), text.substring(end));
      latest = second;
    }
    return second;
  }

  private static int neededDigits(int nanos) {
    int count = 9;
    for (int rest = nanos; count > 0 && rest % 1000 == 0; rest /= 1000) {
      count -= 3;
    }
    return count;
  }
}
