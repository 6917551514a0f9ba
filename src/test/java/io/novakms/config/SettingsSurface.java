package io.novakms.config;

import io.novakms.config.DefaultValue.Required;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What operators rely on when they set a node up. */
public final class SettingsSurface {

  private static final String DEFAULT = " (default)";
  private static final Set<String> OF_THE_HEAP =
      Set.of("KMS_MAX_STORE_BYTES", "KMS_MAX_HISTORY_BYTES", "KMS_REQUEST_MEMORY_BYTES");

  private SettingsSurface() {}

  /** Each name of each setting: what it is where nothing is set, and what is allowed. */
  public static Stream<String> lines() {
    return Stream.of(
            Settings.ALL.stream().flatMap(SettingsSurface::ofSetting),
            defaults(
                "in an enclave", "KMS_PEER_ATTESTATION", "", "KMS_PEER_SIGNER", "a1".repeat(48)),
            defaults("outside an enclave", "IN_ENCLAVE", "false"))
        .flatMap(lines -> lines);
  }

  /** All names of the setting that is named {@code name}; that alone where there is none. */
  public static Stream<String> synonyms(String name) {
    return Settings.ALL.stream()
        .map(setting -> names(setting).toList())
        .filter(names -> names.contains(name))
        .findFirst()
        .orElse(List.of(name))
        .stream();
  }

  /** Which of them comes first is of no interest outside. */
  private static Stream<String> names(Setting<?> setting) {
    return Stream.concat(Stream.of(setting.name()), setting.alias().stream());
  }

  private static Stream<String> ofSetting(Setting<?> setting) {
    boolean isRequired = setting.fallback() instanceof Required;
    return names(setting)
        .flatMap(
            name ->
                Stream.of(
                    name + (isRequired ? " has to be set" : " may be left out"),
                    name + " allows " + setting.type().allowed()));
  }

  /** As a start logs them; what follows from the size of the heap is another on each machine. */
  private static Stream<String> defaults(String where, String... settings) {
    return TestConfigs.loaded(settings).effective().stream()
        .filter(line -> line.endsWith(DEFAULT))
        .map(line -> line.replace(DEFAULT, "").split("=", 2))
        .filter(line -> !OF_THE_HEAP.contains(line[0]))
        .flatMap(
            line ->
                synonyms(line[0]).map(name -> name + " is " + line[1] + " by default " + where));
  }
}
