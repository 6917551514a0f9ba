package io.novakms.config;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The values that could be read, in the order in which they were. Faulty settings have none. */
final class SettingValues {
  /**
   * One value.
   *
   * @param value the value; null if the origin is {@link Origin#DECLINED}
   * @param name the name under which it was set, or would be
   * @param text the text it was read from, without surrounding white space
   * @param origin whether it was set
   */
  record Value(Object value, String name, String text, Origin origin) {
    @Override
    public String toString() {
      return name;
    }
  }

  /** Whether a value was set, and whether it differs from the default. */
  enum Origin {
    /** Set, to something else than the default. */
    CHOSEN,
    /** Set to the default, maybe only by the file in the application. */
    CONFIRMED,
    /** Set to {@code none}, which has the effect of no value. */
    DECLINED,
    /** Not set. */
    DEFAULTED;

    boolean isSet() {
      return this == CHOSEN || this == CONFIRMED;
    }

    boolean isDefault() {
      return this == CONFIRMED || this == DEFAULTED;
    }
  }

  private final Map<Setting<?>, Value> values = new LinkedHashMap<>();

  <T> void put(Setting<T> setting, T value, String name, String text, Origin origin) {
    values.put(setting, new Value(value, name, text, origin));
  }

  /** The value of {@code setting}; empty where it is unset without default, or faulty. */
  @SuppressWarnings("unchecked") // put() ties the value's type to the setting's
  <T> Optional<T> find(Setting<T> setting) {
    return Optional.ofNullable((T) raw(setting).map(Value::value).orElse(null));
  }

  /** The value of a setting that always has one once no fault was found. */
  <T> T get(Setting<T> setting) {
    return find(setting)
        .orElseThrow(() -> new IllegalStateException(setting.name() + " was not read"));
  }

  /** Value, text and origin of {@code setting}. */
  Optional<Value> raw(Setting<?> setting) {
    return Optional.ofNullable(values.get(setting));
  }

  /** Returns whether {@code setting} was set, if only to its default. */
  boolean isSet(Setting<?> setting) {
    return raw(setting).filter(value -> value.origin().isSet()).isPresent();
  }

  /** Returns whether {@code setting} was set to something other than its default. */
  boolean isChosen(Setting<?> setting) {
    return raw(setting).filter(value -> !value.origin().isDefault()).isPresent();
  }

  /** Returns whether {@code setting} has the same effect here as in {@code other}. */
  boolean agreesWith(SettingValues other, Setting<?> setting) {
    return find(setting).equals(other.find(setting))
        && isUnsetRateLimit(setting) == other.isUnsetRateLimit(setting);
  }

  /** Returns the value of a setting that is not secret, without its unit, order or spelling. */
  String shown(Setting<?> setting) {
    return isUnsetRateLimit(setting) ? "not set" : canonical(setting);
  }

  /** Setting this limit, even to its default, lowers the limit of registered wallets. */
  private boolean isUnsetRateLimit(Setting<?> setting) {
    return setting == Settings.RATE_LIMIT && !isSet(setting);
  }

  /** Returns a copy in which the live settings are those of {@code other}. */
  SettingValues withLiveValuesOf(SettingValues other) {
    SettingValues merged = new SettingValues();
    for (Setting<?> setting : Settings.ALL) {
      (setting.isLive() ? other : this).raw(setting).ifPresent(v -> merged.values.put(setting, v));
    }
    return merged;
  }

  /** Returns {@link KmsConfig#shared}. */
  Map<String, String> shared() {
    return Settings.ALL.stream()
        .filter(setting -> !setting.isLocal() && setting.sensitivity() == Sensitivity.PUBLIC)
        .collect(Collectors.toMap(Setting::name, this::shown));
  }

  /** These forms must not change, because members of different releases are compared by them. */
  private String canonical(Setting<?> setting) {
    Object value = raw(setting).map(Value::value).orElse(List.of());
    if (value instanceof Duration time) {
      return Long.toString(setting.name().endsWith("_MS") ? time.toMillis() : time.toSeconds());
    }
    if (value instanceof Enum || value instanceof Boolean && setting.type() != ValueType.BOOLEAN) {
      return values.get(setting).text().toLowerCase(Locale.ROOT);
    }
    Object entries = value instanceof Map<?, ?> map ? map.entrySet() : value;
    if (entries instanceof Collection<?> all) {
      List<String> texts = all.stream().map(Object::toString).distinct().sorted().toList();
      return texts.isEmpty() ? "none" : String.join(",", texts);
    }
    return value.toString();
  }
}
