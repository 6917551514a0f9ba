package io.novakms.config;

import io.novakms.diagnostics.LogLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The settings of a running node. The live ones follow the system properties and the node's file,
 * and all others keep the values of the start. The live values change together or not at all.
 * Thread-safe.
 */
public final class LiveSettings {
  /**
   * One version of the settings.
   *
   * @param accepted the latest reading that passed the checks; empty if nothing is ever read
   */
  private record State(KmsConfig config, SettingsStatus status, Optional<Reading> accepted) {}

  private final Optional<Reading> start;
  private final Optional<SettingsEdits> edits;
  private final List<Consumer<KmsConfig>> listeners = new CopyOnWriteArrayList<>();
  private volatile State state;

  private LiveSettings(KmsConfig config, Optional<Reading> start) {
    this.start = start;
    // Half a tick, so that the next regular tick confirms an edit, but not one that follows at
    // once.
    this.edits =
        start
            .filter(any -> !config.inEnclave())
            .map(first -> new SettingsEdits(first, config.tick().interval().dividedBy(2)));
    List<String> overridden = start.map(Reading::overridden).orElse(List.of());
    this.state =
        new State(config, new SettingsStatus(Optional.empty(), List.of(), overridden), start);
  }

  /** Returns settings that never change. */
  public static LiveSettings fixed(KmsConfig config) {
    return new LiveSettings(config, Optional.empty());
  }

  /** Returns settings that follow the sources of {@code start}, unless this is an enclave. */
  static LiveSettings following(KmsConfig config, Reading start) {
    return new LiveSettings(config, Optional.of(start));
  }

  /** Returns the settings that are in effect now. */
  public KmsConfig current() {
    return state.config();
  }

  /** Returns what has been set, but is not in effect. */
  public SettingsStatus status() {
    return state.status();
  }

  /** Returns the current value of {@code KMS_LOG_LEVELS}. */
  public LogLevels logLevels() {
    return state
        .accepted()
        .flatMap(reading -> reading.values().find(Settings.LOG_LEVELS))
        .orElse(LogLevels.NONE);
  }

  /**
   * Returns the text of {@code KMS_DRAIN}, which is empty if it is not set. A system property
   * counts at once, even in an enclave or beside an invalid setting.
   */
  public String drainText() {
    return state.accepted().stream()
        .flatMap(reading -> reading.sources().all())
        .filter(Sources::isStandard)
        .flatMap(LiveSettings::drainTextOf)
        .findFirst()
        .orElse("");
  }

  private static Stream<String> drainTextOf(ConfigSource source) {
    return Stream.ofNullable(source.getValue(Settings.DRAIN.name())).filter(t -> !t.isBlank());
  }

  /** Returns whether {@link #reread} can ever find a change. */
  public boolean canChange() {
    return edits.isPresent();
  }

  /** Calls {@code listener} with the new settings after each change of a live value. */
  public void onChange(Consumer<KmsConfig> listener) {
    listeners.add(listener);
  }

  /**
   * Reads the settings again, and acts on an edit that an earlier call has already seen. It reads a
   * file, so it may block. Only one thread may call it at a time.
   *
   * @param nowNanos the monotonic time
   * @return the result, if an edit was accepted or refused
   */
  public Optional<SettingsUpdate> reread(long nowNanos) {
    // A refusal can depend on other files, such as KMS_CA_FILE, so it is checked again.
    boolean wasRefused = status().problem().isPresent();
    return edits.flatMap(all -> all.poll(nowNanos, wasRefused)).map(this::actOn);
  }

  private SettingsUpdate actOn(SettingsEdits.Edit edit) {
    Optional<SettingsProblem> problem =
        edit.failure().or(() -> check(edit.reading().orElseThrow()));
    if (problem.isEmpty()) {
      return accept(edit.reading().orElseThrow());
    }
    SettingsStatus status =
        new SettingsStatus(problem, status().pendingRestart(), status().overridden());
    state = new State(state.config(), status, state.accepted());
    return new SettingsUpdate(List.of(), List.of());
  }

  private Optional<SettingsProblem> check(Reading now) {
    return checkFile(now).map(SettingsProblem::ofFile).or(() -> checkValues(now));
  }

  private Optional<String> checkFile(Reading now) {
    if (now.sources().file().isEmpty()) {
      return Optional.empty();
    }
    NodeFile file = now.sources().file().get();
    NodeFile accepted = state.accepted().orElseThrow().sources().file().orElseThrow();
    NodeFile started = start.orElseThrow().sources().file().orElseThrow();
    return IncompleteFile.check(file, accepted, started)
        .or(
            () ->
                IncompleteFile.checkEnd(file, accepted, started)
                    .filter(any -> now.faults().isEmpty() && !changes(now).isEmpty()));
  }

  /** The new values must suit both the next start, and the settings that are running. */
  private Optional<SettingsProblem> checkValues(Reading now) {
    List<ConfigError> faults = new ArrayList<>(now.faults());
    faults.addAll(CrossChecks.of(now.values()));
    // DrainSwitch ignores and reports an invalid value by itself.
    faults.removeIf(fault -> fault.setting().equals(Settings.DRAIN.name()));
    if (faults.isEmpty()) {
      faults.addAll(CrossChecks.of(withRunning(now)));
    }
    return faults.isEmpty() ? Optional.empty() : Optional.of(SettingsProblem.of(faults));
  }

  private SettingValues withRunning(Reading now) {
    return start.orElseThrow().values().withLiveValuesOf(now.values());
  }

  private SettingsUpdate accept(Reading now) {
    List<SettingsUpdate.Change> changes = changes(now);
    List<String> warnings = new ArrayList<>(hints(now));
    warnings.removeAll(hints(state.accepted().orElseThrow()));
    KmsConfig config = changes.isEmpty() ? current() : KmsConfigLoader.config(withRunning(now));
    List<String> pending = now.pendingRestart(start.orElseThrow());
    state =
        new State(
            config,
            new SettingsStatus(Optional.empty(), pending, now.overridden()),
            Optional.of(now));
    if (!changes.isEmpty()) {
      listeners.forEach(listener -> listener.accept(config));
    }
    return new SettingsUpdate(changes, warnings);
  }

  private static List<String> hints(Reading reading) {
    List<String> hints = new ArrayList<>(SmallSizes.warnings(reading.values()));
    hints.addAll(new UnknownSettings(Settings.ALL).warnings(reading.sources()));
    return hints;
  }

  private List<SettingsUpdate.Change> changes(Reading now) {
    SettingValues before = state.accepted().orElseThrow().values();
    return Settings.ALL.stream()
        // A drain has its own audit events.
        .filter(setting -> setting.isLive() && setting != Settings.DRAIN)
        .filter(setting -> !before.agreesWith(now.values(), setting))
        .map(
            setting ->
                new SettingsUpdate.Change(
                    setting.name(), before.shown(setting), now.values().shown(setting)))
        .toList();
  }
}
