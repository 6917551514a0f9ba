package io.novakms.config;

import java.util.List;

/** The settings whose values must not be stored where other users can read them. */
public final class SecretSettings {
  /** Their names. */
  public static final List<String> NAMES =
      Settings.ALL.stream()
          .filter(setting -> setting.sensitivity() == Sensitivity.SECRET)
          .map(Setting::name)
          .toList();

  private SecretSettings() {}
}
