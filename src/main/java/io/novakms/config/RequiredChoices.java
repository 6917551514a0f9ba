package io.novakms.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the risks that a server outside an enclave takes only if its operator states them. */
final class RequiredChoices {
  private RequiredChoices() {}

  /** Returns a fault for each risk that {@code values} take without stating it. */
  static List<ConfigError> missingIn(SettingValues values) {
    List<ConfigError> faults = new ArrayList<>();
    if (values.find(Settings.IN_ENCLAVE).orElse(true)) {
      return faults;
    }
    if (values.raw(Settings.KEYSTORE_PASSWORD).isEmpty()) {
      faults.add(
          unset(
              Settings.KEYSTORE_PASSWORD,
              "anyone who reads the key store could obtain the master secret",
              "a password, with which the node also encrypts a key store that had none; or `none`"
                  + " to do without"));
    }
    if (values.raw(Settings.CUSTODIANS).isEmpty()) {
      faults.add(
          unset(
              Settings.CUSTODIANS,
              "no backup could be read once the nodes are lost",
              "the custodians' lines, as in docs/guide/custody.md; or `none` to do without"));
    }
    if (!values.find(Settings.ALLOW_TMPFS).orElse(true)) {
      for (Setting<Path> setting : List.of(Settings.KEYSTORE, Settings.DATA_DIR)) {
        values
            .find(setting)
            .filter(MemoryFileSystem::holds)
            .ifPresent(path -> faults.add(inMemory(setting, path)));
      }
    }
    return faults;
  }

  private static ConfigError unset(Setting<?> setting, String risk, String allowed) {
    return new ConfigError(setting.name(), Optional.empty(), Optional.of(risk), allowed);
  }

  private static ConfigError inMemory(Setting<Path> setting, Path path) {
    return new ConfigError(
        setting.name(),
        Optional.of(path.toAbsolutePath().toString()),
        Optional.of("it is in memory (tmpfs), and is lost when the machine or container stops"),
        "a path on a disk or volume, unless KMS_ALLOW_TMPFS is `true`");
  }
}
