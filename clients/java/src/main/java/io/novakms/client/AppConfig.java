package io.novakms.client;

import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Reads settings from the app's MicroProfile Config, which includes {@code
 * microprofile-config.properties}. Without MicroProfile Config it reads only system properties and
 * environment variables.
 */
final class AppConfig {
  /** Set while a lookup runs: building the configuration may ask this library's source again. */
  private static final ThreadLocal<Boolean> IS_READING = new ThreadLocal<>();

  private AppConfig() {}

  static ClientSettings settings() {
    return new ClientSettings(
        AppConfig::lookup, () -> guarded(() -> Optional.of(namesInFiles())).orElse(Set.of()));
  }

  /** Returns the setting {@code name}, or null. */
  static String lookup(String name) {
    return guarded(() -> otherSources().getOptionalValue(name, String.class))
        .orElseGet(() -> ClientSettings.ofProcess(name));
  }

  /** Returns the unexpanded value of {@code name} in the first source below {@code ordinal}. */
  static Optional<String> below(int ordinal, String name) {
    return guarded(
        () ->
            StreamSupport.stream(ConfigProvider.getConfig().getConfigSources().spliterator(), false)
                .filter(source -> source.getOrdinal() < ordinal)
                .flatMap(source -> Optional.ofNullable(source.getValue(name)).stream())
                .findFirst());
  }

  /** Closes the clients of this library's sources in the app's config. */
  static void closeSources() {
    guarded(
        () -> {
          for (ConfigSource source : ConfigProvider.getConfig().getConfigSources()) {
            if (source instanceof NovaKmsConfigSource values) {
              values.close();
            } else if (source instanceof OwnVariablesConfigSource above) {
              above.close();
            }
          }
          return Optional.empty();
        });
  }

  /** A server's own sources are left alone, because listing them may need a database. */
  private static Set<String> namesInFiles() {
    return StreamSupport.stream(ConfigProvider.getConfig().getConfigSources().spliterator(), false)
        .filter(source -> source.getOrdinal() == ConfigSource.DEFAULT_ORDINAL)
        .flatMap(source -> source.getPropertyNames().stream())
        .collect(Collectors.toSet());
  }

  private static <T> Optional<T> guarded(Supplier<Optional<T>> read) {
    if (IS_READING.get() != null) {
      return Optional.empty();
    }
    IS_READING.set(true);
    try {
      return read.get();
    } catch (NoClassDefFoundError | IllegalStateException e) {
      // The API is missing, or no implementation of it is ready.
      return Optional.empty();
    } finally {
      IS_READING.remove();
    }
  }

  /**
   * Returns a separate view of the app's other sources. The app's own {@link Config} must not be
   * asked: Payara calls a source from inside an update of its cache, which is not reentrant.
   */
  private static Config otherSources() {
    ConfigSource[] sources =
        StreamSupport.stream(ConfigProvider.getConfig().getConfigSources().spliterator(), false)
            .filter(
                source -> !String.valueOf(source.getName()).startsWith(NovaKmsConfigSource.NAME))
            .toArray(ConfigSource[]::new);
    return ConfigProviderResolver.instance().getBuilder().withSources(sources).build();
  }
}
