package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The text of properties, with each reference {@code ${NAME}} or {@code ${NAME:default}} replaced.
 * The node does it itself, since servers drop what they can't resolve, each in another way: a
 * setting, or a part of it, would be gone without a word.
 */
final class References {
  /** How they are written, in words that follow "allowed:". */
  static final String ALLOWED =
      "a reference ${...} only to a property that exists; write \\${ for the characters";

  private static final String SWITCH = "mp.config.property.expressions.enabled";
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]{0,63}");
  private static final Pattern ON = Pattern.compile("(?i)true|1|yes|y|on");
  private static final String CIRCLE = "its references lead back to themselves";
  private static final int DEEPEST = 10;

  private final Sources sources;
  private final List<String> profiles;
  private final boolean enabled;

  References(Sources sources, List<String> profiles) {
    this.sources = sources;
    this.profiles = profiles;
    this.enabled =
        sources
            .raw(SWITCH, profiles)
            .map(text -> text.isEmpty() || ON.matcher(text.strip()).matches())
            .orElse(true);
  }

  /** Returns {@code text} with its references replaced. It fails as {@link #text} does. */
  String resolved(String text) {
    return enabled ? expand(text, 0) : text;
  }

  /**
   * The text of the property {@code name}; empty where it is not set, or set to nothing.
   *
   * @throws InvalidValueException where it refers to a property that is not there; the message
   *     names that
   */
  Optional<String> text(String name) {
    return text(name, 0);
  }

  private Optional<String> text(String name, int depth) {
    require(depth <= DEEPEST, CIRCLE);
    return sources
        .raw(name, profiles)
        .map(raw -> enabled ? expand(raw, depth) : raw)
        .filter(text -> !text.isEmpty());
  }

  private String expand(String text, int depth) {
    StringBuilder expanded = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      int end = text.startsWith("${", at) ? end(text, at) : -1;
      if (end >= 0) {
        expanded.append(resolve(text.substring(at + 2, end), depth));
        at = end + 1;
      } else if (text.startsWith("\\$", at) || text.startsWith("$${", at)) {
        expanded.append('$');
        at += 2;
      } else {
        expanded.append(text.charAt(at));
        at++;
      }
    }
    return expanded.toString();
  }

  /** Where the reference that begins at {@code start} ends; -1 where it does not. */
  private static int end(String text, int start) {
    int open = 0;
    for (int at = start; at < text.length(); at++) {
      if (text.startsWith("${", at)) {
        open++;
      } else if (text.charAt(at) == '}' && --open == 0) {
        return at;
      }
    }
    return -1;
  }

  private String resolve(String reference, int depth) {
    int nested = reference.startsWith("${") ? Math.max(0, end(reference, 0)) : 0;
    int colon = reference.indexOf(':', nested);
    String name = expand(colon < 0 ? reference : reference.substring(0, colon), depth + 1);
    Optional<String> found = name.isEmpty() ? Optional.empty() : text(name, depth + 1);
    if (found.isEmpty() && colon < 0) {
      throw new InvalidValueException(
          (NAME.matcher(name).matches() ? name : "a property") + " that it refers to is not set");
    }
    return found.orElseGet(() -> expand(reference.substring(colon + 1), depth + 1));
  }
}
