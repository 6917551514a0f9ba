package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.model.Require;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Numbers of bytes and spans of time, with or without a unit. */
final class NumberWithUnit {
  private static final Pattern FORM = Pattern.compile("([0-9]{1,18}) ?([A-Za-z]*)");

  /** Helm renders every number of a million or more like this: {@code 2.097152e+07}. */
  private static final Pattern SCIENTIFIC =
      Pattern.compile("[0-9](?:\\.[0-9]{1,18})?[eE]\\+?[0-9]{1,2}");

  private static final int KIB = 10;

  /** KB, KiB and Ki are the same here, as for Java. */
  private static final Pattern SIZE = Pattern.compile("b?|([kmg])i?b?");

  private NumberWithUnit() {}

  /**
   * The number of bytes that {@code text} says.
   *
   * @throws IllegalArgumentException where it says none
   */
  static long bytes(String text) {
    Matcher parts = parts(text);
    Matcher unit = SIZE.matcher(parts.group(2).toLowerCase(Locale.ROOT));
    require(unit.matches(), "a size must have no unit, or one of KB, MB and GB");
    int power = unit.group(1) == null ? 0 : 1 + "kmg".indexOf(unit.group(1));
    return times(parts.group(1), 1L << KIB * power);
  }

  /**
   * The span that {@code text} says.
   *
   * @param unit in milliseconds, of the answer, and of a number that has none
   * @throws IllegalArgumentException where it says none, or not a whole number of {@code unit}
   */
  static long span(String text, long unit) {
    Matcher parts = parts(text);
    String named = parts.group(2).toLowerCase(Locale.ROOT);
    // A unit of two or more letters may have an s at the end.
    long millis =
        switch (named.replaceFirst("(?<=..)s$", "")) {
          case "" -> unit;
          case "ms" -> 1;
          case "s", "sec", "second" -> TimeUnit.SECONDS.toMillis(1);
          case "m", "min", "minute" -> TimeUnit.MINUTES.toMillis(1);
          case "h", "hour" -> TimeUnit.HOURS.toMillis(1);
          case "d", "day" -> TimeUnit.DAYS.toMillis(1);
          default ->
              throw new InvalidValueException(
                  "a duration must have no unit, or one of ms, s, m, h and d");
        };
    long span = times(parts.group(1), millis);
    require(span % unit == 0, "it is not a whole number of seconds");
    return span / unit;
  }

  /**
   * Writes out a number in scientific notation, and returns any other text as it is.
   *
   * @throws IllegalArgumentException if the number is not whole
   */
  static String withoutExponent(String text) {
    if (!SCIENTIFIC.matcher(text).matches()) {
      return text;
    }
    BigDecimal number = new BigDecimal(text).stripTrailingZeros();
    require(number.scale() <= 0, "it is not a whole number");
    return number.toPlainString();
  }

  private static Matcher parts(String text) {
    Matcher parts = FORM.matcher(withoutExponent(text));
    Require.that(parts.matches(), "not a number with a unit");
    return parts;
  }

  private static long times(String number, long factor) {
    try {
      return Math.multiplyExact(Long.parseLong(number), factor);
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException("too large", e);
    }
  }
}
