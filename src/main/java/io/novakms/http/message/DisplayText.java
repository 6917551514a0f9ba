package io.novakms.http.message;

import java.util.regex.Pattern;

/**
 * Text for people's eyes that may come from outside: short, and without characters that can't be
 * seen, such as those that turn the direction of writing.
 */
public final class DisplayText {
  private static final int MAX_LENGTH = 300;
  private static final int MAX_CAUSE_LENGTH = 1600;
  private static final Pattern UNSEEN = Pattern.compile("\\p{C}");

  private DisplayText() {}

  /** {@code text}, bounded; null stays null. */
  public static String text(String text) {
    return bounded(text, MAX_LENGTH);
  }

  /** As {@link #text}, for a cause, which may quote several providers and end with the remedy. */
  public static String cause(String text) {
    return bounded(text, MAX_CAUSE_LENGTH);
  }

  private static String bounded(String text, int max) {
    if (text == null) {
      return null;
    }
    String bounded = text.length() <= max ? text : text.substring(0, max) + "…";
    return UNSEEN.matcher(bounded).replaceAll("\uFFFD");
  }
}
