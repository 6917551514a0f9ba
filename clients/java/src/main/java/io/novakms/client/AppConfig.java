package io.novakms.client;

import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Reads settings from the app's MicroProfile Config, which includes {@code
 * microprofile-config.properties}. Without MicroProfile Config it reads only system properties and
 * environment variables.
 */
final class AppConfig {
  /** Set while a lookup runs: building the configuration may ask this library's source again. */
  private static final ThreadLocal<Boolean> IS_READING = new ThreadLocal<>();

  private AppConfig() {}

  /** Returns the setting {@code name}, or null. */
  static String lookup(String name) {
    return fromConfig(name).orElseGet(() -> ClientSettings.ofProcess(name));
  }

  private static Optional<String> fromConfig(String name) {
    if (IS_READING.get() != null) {
      return Optional.empty();
    }
    IS_READING.set(true);
    try {
      return ConfigProvider.getConfig().getOptionalValue(name, String.class);
    } catch (NoClassDefFoundError | IllegalStateException e) {
      // The API is missing, or no implementation of it is ready.
      return Optional.empty();
    } finally {
      IS_READING.remove();
    }
  }
}
