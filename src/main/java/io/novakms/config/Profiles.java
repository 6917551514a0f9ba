package io.novakms.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The selected profiles, and the values of properties under them.
 *
 * <p>MicroProfile Config accepts the name {@value #VARIABLE} only from the environment. Operators
 * also enter it in a server's console, like every other line of {@code node.env}, so this class
 * applies the profile if the server has not.
 */
final class Profiles {
  static final String PROPERTY = "mp.config.profile";
  static final String VARIABLE = "MP_CONFIG_PROFILE";

  private static final String PROD = "prod";

  private final Config config;
  private final List<String> ofServer;
  private final List<String> selected;

  Profiles(Config config) {
    this.config = config;
    this.ofServer = parse(config.getOptionalValue(PROPERTY, String.class).orElse(""));
    this.selected =
        sources()
            .filter(source -> !value(source, PROPERTY).isBlank() || selectsByVariable(source))
            .findFirst()
            .filter(Profiles::selectsByVariable)
            .map(source -> parse(value(source, VARIABLE)))
            .orElse(ofServer);
  }

  /** Returns the names of the selected profiles. */
  Set<String> names() {
    return Set.copyOf(selected);
  }

  /** Returns the text of a property, with its references unresolved; empty if it is not set. */
  Optional<String> raw(String name) {
    if (selected.equals(ofServer)) {
      return Optional.ofNullable(config.getConfigValue(name).getRawValue());
    }
    // Within a source, a value under a profile wins, and the last profile before the first.
    List<String> keys = new ArrayList<>(List.of(name));
    selected.forEach(profile -> keys.add(0, "%" + profile + "." + name));
    return sources()
        .flatMap(source -> keys.stream().flatMap(key -> Stream.ofNullable(source.getValue(key))))
        .findFirst();
  }

  /** Returns a warning for each profile that was named and changes nothing. */
  List<String> warnings() {
    Stream<String> overridden =
        sources()
            .flatMap(source -> Stream.of(value(source, PROPERTY), value(source, VARIABLE)))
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
    return sources()
        .flatMap(source -> source.getPropertyNames().stream())
        .anyMatch(name -> name.startsWith("%" + profile + ".") || name.startsWith(variable));
  }

  /** Returns the sources, the strongest first. */
  private Stream<ConfigSource> sources() {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false);
  }

  private static boolean selectsByVariable(ConfigSource source) {
    return value(source, PROPERTY).isBlank() && !value(source, VARIABLE).isBlank();
  }

  private static String value(ConfigSource source, String name) {
    return Optional.ofNullable(source.getValue(name)).orElse("");
  }

  private static List<String> parse(String text) {
    return Stream.of(text.split(","))
        .map(TypedText::unquoted)
        .filter(profile -> !profile.isBlank())
        .toList();
  }
}
