package io.novakms.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Something that an operator has written, and that has no effect.
 *
 * @param subject names it without a value or a path, so that anyone may see it
 * @param warning the cause and the remedy, for the node's log
 * @param faultAtStart present if a setting was surely meant, so that a node must not start with the
 *     default instead. A running node keeps the value that it has
 */
record IgnoredSetting(String subject, String warning, Optional<ConfigError> faultAtStart) {
  /** Creates an entry with which a node may start. */
  IgnoredSetting(String subject, String warning) {
    this(subject, warning, Optional.empty());
  }

  /** Returns this entry as one with which no node starts. The fault shows no value. */
  IgnoredSetting refusedAtStart(String allowed) {
    Optional<String> hidden = Optional.of(SensitiveText.HIDDEN);
    ConfigError fault = new ConfigError(subject, hidden, Optional.of(warning), allowed);
    return new IgnoredSetting(subject, warning, Optional.of(fault));
  }

  /** Returns all that one reading of {@code sources} shows to be ignored. */
  static List<IgnoredSetting> in(Sources sources, Profiles profiles, SettingValues values) {
    List<IgnoredSetting> found = new ArrayList<>(new UnknownSettings().in(sources));
    sources.file().ifPresent(file -> found.addAll(file.ignoredLines()));
    NodeFileChoice.whyIgnored(sources, values)
        .ifPresent(
            why -> found.add(IgnoredSetting.of(NodeFile.DIRECTORY, " has no effect: " + why)));
    for (String entry : values.find(Settings.NO_PROXY).orElse(ProxyExceptions.NONE).unread()) {
      found.add(
          IgnoredSetting.of(
              "NO_PROXY", ": '" + entry + "' is not a host, address or block, and has no effect"));
    }
    profiles.warnings().forEach(text -> found.add(new IgnoredSetting(Profiles.VARIABLE, text)));
    found.addAll(new UnusedSettings(sources, profiles.names()).all());
    if (!values.find(Settings.IN_ENCLAVE).orElse(true)
        && values.isChosen(Settings.CAPSULE_API_URL)) {
      found.add(
          IgnoredSetting.of("CAPSULE_API_URL", " has no effect, because IN_ENCLAVE is false"));
    }
    return List.copyOf(found);
  }

  /** Creates an entry whose warning is {@code subject}, followed by {@code rest}. */
  static IgnoredSetting of(String subject, String rest) {
    return new IgnoredSetting(subject, subject + rest);
  }
}
