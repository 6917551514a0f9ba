package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.model.Require;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Text as people type and save it: what surrounds the value that they mean is no part of it. */
public final class TypedText {
  /** White space, a byte order mark, and blanks that have no width or don't break. */
  private static final String BLANKS = "[\\s\\p{Z}\\x{feff}\\x{200b}]+";

  private static final Pattern AROUND = Pattern.compile("^" + BLANKS + "|" + BLANKS + "$");

  /** One pair of quotes, which {@code docker --env-file} keeps, and editors turn into others. */
  private static final Pattern QUOTED =
      Pattern.compile(
          "(?:\"([^\"]*)\"|'([^']*)'|\\x{201c}([^\\x{201d}]*)\\x{201d})(?:" + BLANKS + ")?(?:#.*)?",
          Pattern.DOTALL);

  /**
   * A comment behind the value, which {@code docker --env-file} keeps, too, and systemd joins to
   * one in quotes without the blank between them.
   */
  private static final Pattern COMMENT =
      Pattern.compile("(?:" + BLANKS + "#|#" + BLANKS + ").*$", Pattern.DOTALL);

  private static final Pattern CONTROLS = Pattern.compile("^[\\p{Cc}\\p{Cf}]+|[\\p{Cc}\\p{Cf}]+$");
  private static final Set<String> ON = Set.of("true", "yes", "y", "on", "1");
  private static final Set<String> OFF = Set.of("false", "no", "n", "off", "0");

  private TypedText() {}

  /** {@code text} without what can't be seen around it. */
  public static String stripped(String text) {
    return AROUND.matcher(text).replaceAll("");
  }

  /**
   * The password that {@code text} is: without the end of a line and a byte order mark, which none
   * has. Quotes and blanks may be meant.
   */
  public static String ofPassword(String text) {
    return CONTROLS.matcher(text).replaceAll("");
  }

  /**
   * {@code text} without what can't be seen around it, without quotes around it, and without a
   * comment behind it.
   */
  public static String unquoted(String text) {
    String stripped = stripped(text);
    Matcher quoted = QUOTED.matcher(stripped);
    if (!quoted.matches()) {
      return COMMENT.matcher(stripped).replaceFirst("");
    }
    return stripped(
        Stream.of(1, 2, 3).map(quoted::group).filter(Objects::nonNull).findAny().orElseThrow());
  }

  /**
   * Whether {@code text} switches something on: {@code true}, {@code yes}, {@code y}, {@code on}
   * and {@code 1} do, in any case.
   *
   * @throws IllegalArgumentException where it switches nothing off either
   */
  public static boolean isOn(String text) {
    String lower = unquoted(text).toLowerCase(Locale.ROOT);
    Require.that(ON.contains(lower) || OFF.contains(lower), "neither `true` nor `false`");
    return ON.contains(lower);
  }

  /**
   * The entries of a list, which commas separate, in order. One that is empty, such as that behind
   * a comma at the end, is none.
   *
   * @throws InvalidValueException where there is no entry, or {@code parser} refuses one; it says
   *     which
   */
  static <T> List<T> entries(String text, Function<String, T> parser) {
    List<String> entries =
        Stream.of(text.split(",")).map(TypedText::unquoted).filter(e -> !e.isEmpty()).toList();
    require(!entries.isEmpty(), "it has no entry");
    List<T> values = new ArrayList<>();
    for (String entry : entries) {
      try {
        values.add(parser.apply(entry));
      } catch (IllegalArgumentException e) {
        String why =
            e instanceof InvalidValueException ? e.getMessage() : "it is not an allowed value";
        String which = "entry " + (values.size() + 1) + " of " + entries.size() + " is wrong: ";
        throw new InvalidValueException(entries.size() == 1 ? why : which + why);
      }
    }
    return List.copyOf(values);
  }

  /** Reads {@link #entries} whose keys must differ. An error names a key after {@code prefix}. */
  static <K, V> Map<K, V> pairs(
      String text, Function<String, Map.Entry<K, V>> parser, String prefix) {
    Map<K, V> pairs = new HashMap<>();
    for (Map.Entry<K, V> pair : entries(text, parser)) {
      require(
          pairs.put(pair.getKey(), pair.getValue()) == null,
          prefix + pair.getKey() + " is listed twice");
    }
    return pairs;
  }

  /** Returns whether {@code text} is the word with which an operator does without a setting. */
  public static boolean isNone(String text) {
    return unquoted(text).equalsIgnoreCase("none");
  }
}
