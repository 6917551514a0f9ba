package io.novakms.config;

import java.util.Optional;

/**
 * One thing that is wrong with the configuration.
 *
 * @param setting the name of the setting, as the operator set it
 * @param shown its value, with what must not be shown left out; empty where it is not set
 * @param mistake what is wrong with it, where that is known; nothing secret
 * @param allowed what is allowed instead
 */
public record ConfigError(
    String setting, Optional<String> shown, Optional<String> mistake, String allowed) {
  /** A fault of which no more is known than that the value is not allowed. */
  ConfigError(String setting, Optional<String> shown, String allowed) {
    this(setting, shown, Optional.empty(), allowed);
  }

  /** One line for the operator. */
  @Override
  public String toString() {
    String value = shown.map(text -> " is '" + text + "'").orElse(" is not set");
    return setting + value + mistake.map(why -> ": " + why).orElse("") + "; allowed: " + allowed;
  }
}
