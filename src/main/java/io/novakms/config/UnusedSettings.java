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

  UnusedSettings(Sources config) {
    this.sources =
        config.all().filter(source -> source.getOrdinal() > ConfigSource.DEFAULT_ORDINAL).toList();
  }

  /** Returns one warning for each value that has no effect. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (Setting<?> setting : Settings.ALL) {
      for (String name : setting.names().toList()) {
        // A system property is how a console resumes a node that the environment drained.
        warnings.addAll(setting == Settings.DRAIN ? unreadDrains() : overridden(name));
        withDots(name).ifPresent(warnings::add);
      }
      otherSpelling(setting).ifPresent(warnings::add);
    }
    OF_SERVERS.forEach(name -> warnings.addAll(outsideEnvironment(name)));
    return warnings.stream().distinct().toList();
  }

  private List<String> overridden(String name) {
    List<ConfigSource> having =
        sources.stream().filter(source -> source.getValue(name) != null).toList();
    return having.stream()
        // nova-kms server inherits the variables that its user has set for other commands.
        .filter(
            source -> !(having.get(0) instanceof NodeFile && source.getOrdinal() == ENVIRONMENT))
        .filter(source -> !text(source, name).isEmpty())
        .filter(source -> !text(source, name).equals(text(having.get(0), name)))
        .map(
            source ->
                "%s in %s has no effect, because it has another value in %s; remove one of them"
                    .formatted(name, place(source), place(having.get(0))))
        .toList();
  }

  private List<String> unreadDrains() {
    String name = Settings.DRAIN.name();
    return sources.stream()
        .filter(source -> !Sources.isStandard(source) && !text(source, name).isEmpty())
        .map(source -> name + " in " + place(source) + " has no effect; make it a system property")
        .toList();
  }

  /** Other programs have properties of two words, such as {@code node.url}. */
  private Optional<String> withDots(String name) {
    String dotted = name.toLowerCase(Locale.ROOT).replace('_', '.');
    boolean isMeant = dotted.startsWith("kms.") || dotted.indexOf('.') != dotted.lastIndexOf('.');
    return sources.stream()
        .filter(source -> isMeant && source.getValue(name) == null)
        .filter(source -> !text(source, dotted).isEmpty())
        .findFirst()
        .map(source -> dotted + " has no effect; write its name as " + name);
  }

  private Optional<String> otherSpelling(Setting<?> setting) {
    String own = first(setting.name());
    return setting
        .alias()
        .filter(alias -> setting.prefersAlias() && !own.isEmpty())
        .filter(alias -> !first(alias).isEmpty() && !first(alias).equals(own))
        .map(
            alias ->
                "%s has no effect, because %s has another value; remove one of them"
                    .formatted(setting.name(), alias));
  }

  private List<String> outsideEnvironment(String name) {
    List<String> inEnvironment =
        sources.stream()
            .filter(source -> source.getOrdinal() == ENVIRONMENT)
            .map(source -> text(source, name))
            .toList();
    return sources.stream()
        // The scripts that configure and start a server read the node's file too.
        .filter(source -> !(source instanceof NodeFile) && !text(source, name).isEmpty())
        .filter(source -> !inEnvironment.contains(text(source, name)))
        .map(
            source ->
                name
                    + " in "
                    + place(source)
                    + " has no effect; set it in server.env, or in the environment of Payara Micro")
        .toList();
  }

  private String first(String name) {
    return sources.stream()
        .filter(source -> source.getValue(name) != null)
        .findFirst()
        .map(source -> text(source, name))
        .orElse("");
  }

  private static String text(ConfigSource source, String name) {
    return Optional.ofNullable(source.getValue(name)).map(TypedText::unquoted).orElse("");
  }

  private static String place(ConfigSource source) {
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
