package io.novakms.cli.keys;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Shows text that a key signs or that is signed about a key, in which every character counts. */
final class SignedText {
  /**
   * Control, format and unassigned characters, every separator but the space, the other characters
   * with Unicode's property Default_Ignorable_Code_Point, and the blank Braille pattern.
   */
  private static final Pattern INVISIBLE =
      Pattern.compile(
          "[\\p{C}\\p{Z}\\x{34f}\\x{115f}\\x{1160}\\x{17b4}\\x{17b5}\\x{180b}-\\x{180f}\\x{3164}"
              + "\\x{fe00}-\\x{fe0f}\\x{ffa0}\\x{e0100}-\\x{e01ef}\\x{2800}&&[^ ]]");

  private SignedText() {}

  /** Replaces each invisible character with its escape in JSON. */
  static String shown(String text) {
    return INVISIBLE
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(escaped(found.group())));
  }

  private static String escaped(String character) {
    return character.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining());
  }
}
