package io.novakms.config;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** What holds where a setting is not set. */
sealed interface DefaultValue {
  /** It has to be set. */
  record Required() implements DefaultValue {}

  /** It has to be set in an enclave. Elsewhere, {@code text} is its default. */
  record RequiredInEnclave(String text) implements DefaultValue {}

  /** It may stay unset: the setting then is empty. */
  record Empty() implements DefaultValue {}

  /**
   * A text that is read as if it had been set.
   *
   * @param text the default
   * @param byProfile other defaults, by the name of the config profile under which they hold
   */
  record Text(String text, Map<String, String> byProfile) implements DefaultValue {
    String under(Set<String> profiles) {
      return profiles.stream()
          .filter(byProfile::containsKey)
          .map(byProfile::get)
          .findFirst()
          .orElse(text);
    }
  }

  /**
   * It follows from other settings.
   *
   * @param rule yields the text; empty where a setting that it needs is itself faulty
   */
  record Derived(Function<SettingValues, Optional<String>> rule) implements DefaultValue {}
}
