package io.novakms.config;

import static io.novakms.config.Sources.ENVIRONMENT;
import static io.novakms.config.Sources.SYSTEM_PROPERTIES;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Finds known settings that have no effect where or how they were set. The warnings show no values,
 * which may be secret.
 */
final class UnusedSettings {
  /**
   * The variables of {@code node.env} and {@code server.env} that only scripts and servers read.
   */
  static final List<String> OF_SERVERS =
      List.of(
          "HTTPS_ADDRESS",
          "HTTPS_PORT",
          "HTTP_PORT",
          "HEALTH_PORT",
          "JMX_PORT",
          "MANAGEMENT_PORT",
          "TLS_KEYSTORE",
          "TLS_ALIAS",
          "TLS_KEYSTORE_PASSWORD",
          "JAVA_MAX_HEAP");

  /** The operator's sources, the strongest first. The application's own file has only defaults. */
  private final List<ConfigSource> sources;

  private final Sources config;
  private final List<String> profiles;

  UnusedSettings(Sources config, List<String> profiles) {
    this.config = config;
    this.profiles = profiles;
    this.sources =
        config.all().filter(source -> source.getOrdinal() > ConfigSource.DEFAULT_ORDINAL).toList();
  }

  /** Returns an entry for each value that has no effect. */
  List<IgnoredSetting> all() {
    List<IgnoredSetting> warnings = new ArrayList<>();
    for (Setting<?> setting : Settings.ALL) {
      for (String name : setting.names().toList()) {
        warnings.addAll(setting == Settings.DRAIN ? unreadDrains() : overridden(name));
        withDots(name).ifPresent(warnings::add);
      }
      otherSpelling(setting).ifPresent(warnings::add);
    }
    OF_SERVERS.forEach(name -> warnings.addAll(outsideEnvironment(name)));
    return warnings.stream().distinct().toList();
  }

  private List<IgnoredSetting> overridden(String name) {
    return config.sourceOf(name, profiles).map(winner -> losers(name, winner)).orElse(List.of());
  }

  private List<IgnoredSetting> losers(String name, ConfigSource winner) {
    return config
        .visible(name, profiles)
        .filter(source -> source != winner && !PackagedDefaults.isSuppliedBy(source, name))
        .filter(source -> Sources.stated(source, name, profiles).isPresent())
        .filter(source -> !text(source, name).equals(text(winner, name)))
        .map(source -> lost(name, source, winner))
        .toList();
  }

  private IgnoredSetting lost(String name, ConfigSource loser, ConfigSource winner) {
    String subject = text(loser, name).isEmpty() ? "the empty " + name : name;
    String cause = text(winner, name).isEmpty() ? "is blank" : "has another value";
    return new IgnoredSetting(
        name,
        "%s in %s has no effect, because it %s in %s; remove one of them"
            .formatted(subject, place(loser), cause, place(winner)));
  }

  private List<IgnoredSetting> unreadDrains() {
    String name = Settings.DRAIN.name();
    List<IgnoredSetting> found = new ArrayList<>();
    List<ConfigSource> having =
        sources.stream().filter(source -> !text(source, name).isEmpty()).toList();
    for (ConfigSource source : having) {
      ConfigSource winner = having.get(0);
      // A system property is how a console resumes a node, so only the environment is reported.
      boolean isOverridden =
          winner.getOrdinal() == ENVIRONMENT && !text(source, name).equals(text(winner, name));
      if (!Sources.isStandard(source)) {
        found.add(
            IgnoredSetting.of(
                name, " in " + place(source) + " has no effect; make it a system property"));
      } else if (isOverridden) {
        found.add(lost(name, source, winner));
      }
    }
    return found;
  }

  /** Other programs have properties of two words, such as {@code node.url}. */
  private Optional<IgnoredSetting> withDots(String name) {
    String dotted = name.toLowerCase(Locale.ROOT).replace('_', '.');
    boolean isMeant = dotted.startsWith("kms.") || dotted.indexOf('.') != dotted.lastIndexOf('.');
    return sources.stream()
        .filter(source -> isMeant && source.getValue(name) == null)
        .filter(source -> !text(source, dotted).isEmpty())
        .findFirst()
        .map(source -> IgnoredSetting.of(dotted, " has no effect; write its name as " + name));
  }

  private Optional<IgnoredSetting> otherSpelling(Setting<?> setting) {
    String own = first(setting.name());
    return setting
        .alias()
        .filter(alias -> setting.prefersAlias() && !own.isEmpty())
        .filter(alias -> !first(alias).isEmpty() && !first(alias).equals(own))
        .map(
            alias ->
                "%s has no effect, because %s has another value; remove one of them"
                    .formatted(setting.name(), alias))
        .map(warning -> new IgnoredSetting(setting.name(), warning));
  }

  private List<IgnoredSetting> outsideEnvironment(String name) {
    String remedy = " has no effect; set it in server.env, or in the environment of Payara Micro";
    List<String> inEnvironment =
        sources.stream()
            .filter(source -> source.getOrdinal() == ENVIRONMENT)
            .map(source -> text(source, name))
            .toList();
    return sources.stream()
        // The scripts that configure and start a server read the node's file too.
        .filter(source -> !(source instanceof NodeFile) && !text(source, name).isEmpty())
        .filter(source -> !inEnvironment.contains(text(source, name)))
        .map(source -> IgnoredSetting.of(name, " in " + place(source) + remedy))
        .toList();
  }

  private String first(String name) {
    return config.raw(name, profiles).map(TypedText::unquoted).orElse("");
  }

  private String text(ConfigSource source, String name) {
    return Sources.textIn(source, name, profiles).map(TypedText::unquoted).orElse("");
  }

  /** Returns the words for {@code source} in the log. */
  static String place(ConfigSource source) {
    if (source instanceof NodeFile) {
      return NodeFile.NAME;
    }
    return switch (source.getOrdinal()) {
      case SYSTEM_PROPERTIES -> "the system properties";
      case ENVIRONMENT -> "the environment";
      default -> "the configuration source '" + source.getName() + "'";
    };
  }
}
