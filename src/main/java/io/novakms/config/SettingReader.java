package io.novakms.config;

import io.novakms.config.SettingValues.Origin;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads settings one by one and collects what is wrong with them. Used once. */
final class SettingReader {
  /** A text that was set, and the name under which. */
  private record Entry(String name, String text) {
    @Override
    public String toString() {
      return name;
    }
  }

  private final References references;
  private final Sources sources;
  private final List<String> profiles;
  private final SettingValues values = new SettingValues();
  private final List<ConfigError> faults = new ArrayList<>();

  /** Reads {@code sources} under {@code profiles}. */
  SettingReader(Sources sources, Profiles profiles) {
    this.sources = sources;
    this.references = new References(sources, profiles.names());
    this.profiles = profiles.names();
  }

  /** Reads {@code settings}; one that derives from another comes after it. */
  SettingValues read(List<Setting<?>> settings) {
    settings.forEach(this::read);
    return values;
  }

  /** What was wrong. */
  List<ConfigError> faults() {
    return faults;
  }

  private <T> void read(Setting<T> setting) {
    int faultsBefore = faults.size();
    Optional<Entry> first = entry(setting, setting.name());
    Optional<Entry> second = setting.alias().flatMap(alias -> entry(setting, alias));
    boolean differ =
        first.isPresent() && second.isPresent() && !same(setting, first.get(), second.get());
    if (differ && !setting.prefersAlias()) {
      faults.add(
          new ConfigError(
              setting.name() + " and " + second.get().name(),
              Optional.of(show(setting, first) + "' and '" + show(setting, second)),
              "one value: they are two names of one setting, so set only one of them"));
    }
    if (faults.size() == faultsBefore) {
      (differ ? second : first.or(() -> second))
          .ifPresentOrElse(e -> parse(setting, e), () -> fallBack(setting));
    }
  }

  private Optional<Entry> entry(Setting<?> setting, String name) {
    try {
      // An empty variable counts as unset: deployment tools set empty variables for fields left
      // blank.
      return references
          .text(name)
          .map(setting.type()::cleaned)
          .filter(text -> !text.isEmpty())
          .map(text -> new Entry(name, text));
    } catch (InvalidValueException e) {
      // The characters of a password may look like a reference: its name is a part of it then.
      Optional<String> why =
          Optional.of(e.getMessage()).filter(m -> setting.sensitivity() != Sensitivity.SECRET);
      faults.add(new ConfigError(name, Optional.of(SensitiveText.HIDDEN), why, References.ALLOWED));
      return Optional.empty();
    }
  }

  private <T> void parse(Setting<T> setting, Entry entry) {
    if (setting.type().isNone(entry.text())) {
      values.put(setting, null, entry.name(), entry.text(), Origin.DECLINED);
      return;
    }
    try {
      boolean asDefault = defaultText(setting).filter(entry.text()::equals).isPresent();
      T value = located(setting.type().parse(entry.text()), isInFile(entry.name()));
      Origin origin = asDefault ? Origin.CONFIRMED : Origin.CHOSEN;
      values.put(setting, value, entry.name(), entry.text(), origin);
    } catch (IllegalArgumentException e) {
      faults.add(setting.fault(entry.name(), entry.text(), e));
    }
  }

  private <T> void fallBack(Setting<T> setting) {
    if (setting.fallback() instanceof DefaultValue.Required) {
      faults.add(new ConfigError(setting.name(), Optional.empty(), setting.type().allowed()));
    }
    if (setting.fallback() instanceof DefaultValue.RequiredInEnclave && isInEnclave()) {
      String allowed =
          setting.type().allowed()
              + ". An enclave has no default: see docs/guide/enclave.md#the-settings";
      faults.add(new ConfigError(setting.name(), Optional.empty(), allowed));
    }
    Optional<String> text = defaultText(setting);
    if (text.isPresent()) {
      T value = located(setting.type().parse(text.get()), true);
      values.put(setting, value, setting.name(), text.get(), Origin.DEFAULTED);
    }
  }

  private boolean isInEnclave() {
    return values.find(Settings.IN_ENCLAVE).orElse(false);
  }

  private boolean isInFile(String name) {
    return sources.file().isPresent()
        && sources.sourceOf(name, profiles).filter(NodeFile.class::isInstance).isPresent();
  }

  /** Makes a relative path start from the node's directory, if it belongs to that directory. */
  @SuppressWarnings("unchecked") // A Path is replaced by a Path.
  private <T> T located(T value, boolean belongsToDirectory) {
    return belongsToDirectory && value instanceof Path path
        ? (T) sources.file().map(file -> file.directory().resolve(path)).orElse(path)
        : value;
  }

  private Optional<String> defaultText(Setting<?> setting) {
    return switch (setting.fallback()) {
      case DefaultValue.Text text -> Optional.of(text.under(Set.copyOf(profiles)));
      case DefaultValue.RequiredInEnclave(var text) when !isInEnclave() -> Optional.of(text);
      case DefaultValue.Derived derived -> derived.rule().apply(values);
      case DefaultValue.RequiredInEnclave _, DefaultValue.Required _, DefaultValue.Empty _ ->
          Optional.empty();
    };
  }

  private static boolean same(Setting<?> setting, Entry first, Entry second) {
    try {
      return first.text().equals(second.text())
          || setting.type().parse(first.text()).equals(setting.type().parse(second.text()));
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static String show(Setting<?> setting, Optional<Entry> entry) {
    return setting.sensitivity().show(entry.orElseThrow().text());
  }
}
