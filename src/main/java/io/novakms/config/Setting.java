package io.novakms.config;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One setting: everything that the loader and the log say of it.
 *
 * @param name its name, as an environment variable
 * @param alias another name that deployments use for it
 * @param type how its text is read
 * @param fallback what holds where it is not set
 * @param sensitivity how much of its value may be shown
 * @param isLocal whether each member may have its own value
 * @param isLive whether a running node applies a new value
 */
record Setting<T>(
    String name,
    Optional<String> alias,
    ValueType<T> type,
    DefaultValue fallback,
    Sensitivity sensitivity,
    boolean isLocal,
    boolean isLive) {
  /** A setting that has to be set. */
  static <T> Setting<T> of(String name, ValueType<T> type) {
    DefaultValue required = new DefaultValue.Required();
    return new Setting<>(name, Optional.empty(), type, required, Sensitivity.PUBLIC, false, false);
  }

  /** A setting with the default that {@link PackagedDefaults} has under its name. */
  static <T> Setting<T> packaged(String name, ValueType<T> type) {
    return of(name, type).withFallback(PackagedDefaults.of(name));
  }

  /** A setting that may stay unset. */
  static <T> Setting<T> optional(String name, ValueType<T> type) {
    return of(name, type).withFallback(new DefaultValue.Empty());
  }

  /** The same with {@code text} as its default. */
  Setting<T> orElse(String text) {
    return withFallback(new DefaultValue.Text(text, Map.of()));
  }

  /** Returns a copy that an enclave must set, with {@code text} as its default elsewhere. */
  Setting<T> outsideEnclaveOrElse(String text) {
    return withFallback(new DefaultValue.RequiredInEnclave(text));
  }

  /** The same with a default that follows from other settings. */
  Setting<T> derived(Function<SettingValues, Optional<String>> rule) {
    return withFallback(new DefaultValue.Derived(rule));
  }

  /** The same with a second name. */
  Setting<T> alsoNamed(String other) {
    return new Setting<>(name, Optional.of(other), type, fallback, sensitivity, isLocal, isLive);
  }

  /** The same, shown as {@code shown} says. */
  Setting<T> shownAs(Sensitivity shown) {
    return new Setting<>(name, alias, type, fallback, shown, isLocal, isLive);
  }

  /** Returns a copy that {@code nova-kms cluster check} does not compare between members. */
  Setting<T> local() {
    return new Setting<>(name, alias, type, fallback, sensitivity, true, isLive);
  }

  /**
   * Returns a copy that a running node reads again at each tick. Its users must follow {@link
   * LiveSettings}. It must not be secret, because the audit log records its values.
   */
  Setting<T> live() {
    return new Setting<>(name, alias, type, fallback, sensitivity, isLocal, true);
  }

  /** Returns the name, and then the alias if there is one. */
  Stream<String> names() {
    return Stream.concat(Stream.of(name), alias.stream());
  }

  /**
   * Whether the second name wins where both are set, as that of a variable in small letters does
   * (curl, "Environment": "The lower case version has precedence").
   */
  boolean prefersAlias() {
    return alias.filter(name::equalsIgnoreCase).isPresent();
  }

  /** That {@code text}, which was set under the name {@code as}, was refused with {@code why}. */
  ConfigError fault(String as, String text, IllegalArgumentException why) {
    Optional<String> mistake =
        why instanceof InvalidValueException ? Optional.of(why.getMessage()) : Optional.empty();
    return new ConfigError(as, Optional.of(sensitivity.show(text)), mistake, type.allowed());
  }

  private Setting<T> withFallback(DefaultValue other) {
    return new Setting<>(name, alias, type, other, sensitivity, isLocal, isLive);
  }
}
