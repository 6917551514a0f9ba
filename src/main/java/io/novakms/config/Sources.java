package io.novakms.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The places where settings can be set. They are asked directly, because the server's {@link
 * Config} does not know the node's file, and because Payara caches its values for a minute.
 *
 * @param ordered all sources, the strongest first
 * @param file the node's file among them, if it has one
 * @param empty what the server does with an empty value
 */
record Sources(List<ConfigSource> ordered, Optional<NodeFile> file, EmptyValues empty) {
  /** The ordinals of the standard sources (MicroProfile Config 3.0, "Default ConfigSources"). */
  static final int SYSTEM_PROPERTIES = 400;

  static final int ENVIRONMENT = 300;

  /** Returns the sources of {@code server}, of which only the system properties can change. */
  static Sources of(Config server, EmptyValues empty) {
    List<ConfigSource> sources = new ArrayList<>();
    for (ConfigSource source : server.getConfigSources()) {
      sources.add(source.getOrdinal() == SYSTEM_PROPERTIES ? source : new FrozenSource(source));
    }
    return new Sources(List.copyOf(sources), Optional.empty(), empty);
  }

  /** Returns the server's sources with {@code other} as the node's file. */
  Sources with(NodeFile other) {
    return new Sources(
        Stream.concat(all().filter(source -> !(source instanceof NodeFile)), Stream.of(other))
            .sorted(Comparator.comparingInt(ConfigSource::getOrdinal).reversed())
            .toList(),
        Optional.of(other),
        empty);
  }

  /** Returns whether {@code source} is the system properties, the environment or the file. */
  static boolean isStandard(ConfigSource source) {
    int ordinal = source.getOrdinal();
    return ordinal == SYSTEM_PROPERTIES || ordinal == ENVIRONMENT || source instanceof NodeFile;
  }

  /** Returns all sources, the strongest first. */
  Stream<ConfigSource> all() {
    return ordered.stream();
  }

  /** Returns the text of a property with its references unresolved, or empty if it is not set. */
  Optional<String> raw(String name, List<String> profiles) {
    return visible(name, profiles)
        .flatMap(source -> deciding(source, name, profiles).stream())
        .findFirst();
  }

  /** Returns the source that decides the value of a property. */
  Optional<ConfigSource> sourceOf(String name, List<String> profiles) {
    return visible(name, profiles)
        .filter(source -> deciding(source, name, profiles).isPresent())
        .findFirst();
  }

  /**
   * Returns the sources that count for a property. Under {@code nova-kms server}, even an empty
   * line of the file replaces the inherited variable, which its user may have set for other
   * commands.
   */
  Stream<ConfigSource> visible(String name, List<String> profiles) {
    boolean isReplaced =
        file.filter(own -> own.getOrdinal() > ENVIRONMENT)
            .flatMap(own -> textIn(own, name, profiles))
            .isPresent();
    return all().filter(source -> !isReplaced || source.getOrdinal() != ENVIRONMENT);
  }

  /** Returns the value that {@code source} asks for. Only for operators does a blank one count. */
  static Optional<String> stated(ConfigSource source, String name, List<String> profiles) {
    return textIn(source, name, profiles)
        .map(TypedText::unquoted)
        .filter(text -> !text.isEmpty() || grantsAccess(name));
  }

  /** Returns whether {@code name} is a list of operators, which people empty to revoke access. */
  private static boolean grantsAccess(String name) {
    return name.equals(Settings.OPERATORS.name()) || name.equals(Settings.BACKUP_OPERATORS.name());
  }

  private Optional<String> deciding(ConfigSource source, String name, List<String> profiles) {
    // On any server, emptying a list of operators in a live source must lock them out.
    boolean countsIfEmpty =
        empty == EmptyValues.HIDE || grantsAccess(name) && !(source instanceof FrozenSource);
    return texts(source, name, profiles)
        .filter(text -> countsIfEmpty || !text.isEmpty())
        .findFirst();
  }

  /** Within a source, a value under a profile wins, and the last profile before the first. */
  static Optional<String> textIn(ConfigSource source, String name, List<String> profiles) {
    return texts(source, name, profiles).findFirst();
  }

  private static Stream<String> texts(ConfigSource source, String name, List<String> profiles) {
    List<String> keys = new ArrayList<>(List.of(name));
    profiles.forEach(profile -> keys.add(0, "%" + profile + "." + name));
    return keys.stream().flatMap(key -> Stream.ofNullable(source.getValue(key)));
  }
}
