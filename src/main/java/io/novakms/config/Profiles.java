package io.novakms.config;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The selected profiles.
 *
 * <p>MicroProfile Config accepts the name {@value #VARIABLE} only from the environment. Operators
 * also enter it in a server's console, like every other line of {@code node.env}, so this class
 * selects and applies the profile by itself.
 */
final class Profiles {
  static final String PROPERTY = "mp.config.profile";
  static final String VARIABLE = "MP_CONFIG_PROFILE";

  private static final String PROD = "prod";

  private final Sources sources;
  private final List<String> selected;

  Profiles(Sources sources) {
    this.sources = sources;
    Optional<String> first = texts().filter(text -> !text.isBlank()).findFirst();
    this.selected = first.map(text -> parse(resolved(text))).orElse(List.of());
  }

  /** Returns the names of the selected profiles, the weakest first. */
  List<String> names() {
    return selected;
  }

  private String resolved(String text) {
    try {
      return new References(sources, List.of()).resolved(text);
    } catch (InvalidValueException e) {
      // The warning about a profile without values then shows the reference.
      return text;
    }
  }

  /** Returns a warning for each profile that was named and changes nothing. */
  List<String> warnings() {
    Stream<String> overridden =
        texts()
            // A value with a reference can't be compared with the resolved one.
            .filter(text -> !text.contains("${"))
            .flatMap(text -> parse(text).stream())
            .filter(profile -> !selected.contains(profile))
            .distinct()
            .map(
                profile ->
                    "%s: '%s' has no effect, because the profile is also set elsewhere; set it once"
                        .formatted(PROPERTY, profile));
    // Other applications may have a profile beside prod, but one that stands alone is mistyped.
    boolean isMistyped = selected.size() == 1 && !hasValues(selected.get(0));
    Stream<String> empty =
        selected.stream()
            .filter(profile -> !profile.equals(PROD))
            .filter(profile -> isMistyped || profile.toLowerCase(Locale.ROOT).startsWith(PROD))
            .map(
                profile -> PROPERTY + ": nothing is set under '" + profile + "'; is `prod` meant?");
    return Stream.concat(overridden, empty).toList();
  }

  private boolean hasValues(String profile) {
    String variable = "_" + profile.toUpperCase(Locale.ROOT) + "_";
    return sources
        .all()
        .flatMap(source -> source.getPropertyNames().stream())
        .anyMatch(name -> name.startsWith("%" + profile + ".") || name.startsWith(variable));
  }

  private Stream<String> texts() {
    return sources
        .all()
        .flatMap(source -> Stream.of(source.getValue(PROPERTY), source.getValue(VARIABLE)))
        .filter(Objects::nonNull);
  }

  private static List<String> parse(String text) {
    return Stream.of(text.split(","))
        .map(TypedText::unquoted)
        .filter(profile -> !profile.isBlank())
        .toList();
  }
}
