package io.novakms.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * All settings as their sources had them at one moment, before the checks that tie them together.
 *
 * @param faults the settings that could not be read
 * @param overridden the names whose value in the node's file has no effect, because a stronger
 *     source has another
 * @param ignored all that has no effect, including the overridden values
 * @param outdated the live settings that have changed in a source that only a start reads
 */
record Reading(
    Sources sources,
    SettingValues values,
    List<ConfigError> faults,
    List<String> overridden,
    List<IgnoredSetting> ignored,
    List<String> outdated) {
  /** Reads every setting. Only the system properties can have changed in {@code sources}. */
  static Reading of(Sources sources) {
    Profiles profiles = new Profiles(sources);
    SettingReader reader = new SettingReader(sources, profiles);
    SettingValues values = reader.read(Settings.ALL);
    List<String> overridden =
        Settings.ALL.stream()
            // A system property is how a console resumes a node that the file has drained.
            .filter(setting -> setting != Settings.DRAIN)
            .flatMap(Setting::names)
            .filter(name -> isOverridden(sources, name, profiles.names()))
            .toList();
    return new Reading(
        sources,
        values,
        reader.faults(),
        overridden,
        IgnoredSetting.in(sources, profiles, values),
        outdated(sources));
  }

  private static List<String> outdated(Sources sources) {
    List<FrozenSource> frozen =
        sources
            .all()
            .filter(FrozenSource.class::isInstance)
            .map(FrozenSource.class::cast)
            // The weaker ones include cloud services, which charge for each request.
            .filter(source -> source.getOrdinal() > ConfigSource.DEFAULT_ORDINAL)
            .toList();
    return Settings.ALL.stream()
        .filter(Setting::isLive)
        .flatMap(Setting::names)
        .filter(name -> frozen.stream().anyMatch(source -> source.hasChanged(name)))
        .toList();
  }

  private static boolean isOverridden(Sources sources, String name, List<String> profiles) {
    Optional<String> inFile = sources.file().flatMap(file -> Sources.stated(file, name, profiles));
    return inFile.isPresent()
        && !inFile.equals(sources.raw(name, profiles).map(TypedText::unquoted));
  }

  /** Returns whether {@code other} found the same, even if the file was written in between. */
  boolean isSameAs(Reading other) {
    return sources.file().map(NodeFile::content).equals(other.sources.file().map(NodeFile::content))
        && ignored.equals(other.ignored)
        && outdated.equals(other.outdated)
        && faults.equals(other.faults)
        && overridden.equals(other.overridden)
        && Settings.ALL.stream().allMatch(setting -> values.agreesWith(other.values, setting));
  }

  /** Returns the settings whose values differ in {@code running} and change only at a start. */
  List<String> pendingRestart(Reading running) {
    Stream<String> ofNode =
        Settings.ALL.stream()
            .filter(setting -> !setting.isLive() && !values.agreesWith(running.values, setting))
            .filter(setting -> !followsOthers(setting) || !running.followsOthers(setting))
            .map(Setting::name);
    Stream<String> ofServer =
        UnusedSettings.OF_SERVERS.stream()
            .filter(name -> !inFile(name).equals(running.inFile(name)));
    return Stream.concat(Stream.concat(ofNode, ofServer), outdated.stream()).toList();
  }

  private boolean followsOthers(Setting<?> setting) {
    return setting.fallback() instanceof DefaultValue.Derived && !values.isSet(setting);
  }

  /** Returns the text of {@code name} in the node's file, which is empty if it has none. */
  String inFile(String name) {
    return sources.file().map(file -> file.getValue(name)).orElse("");
  }
}
