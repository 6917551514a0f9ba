package io.novakms.config;

import io.novakms.diagnostics.LogLevels;
import io.novakms.model.Parsing;
import java.time.Duration;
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
  private static final SettingsProblem STALLED =
      SettingsProblem.ofFile("reading them has taken more than a tick, so a volume may hang");

  /**
   * One version of the settings.
   *
   * @param accepted the latest reading that passed the checks; empty if nothing is ever read
   */
  private record State(KmsConfig config, SettingsStatus status, Optional<Reading> accepted) {}

  private final Optional<Reading> start;
  private final Optional<SettingsEdits> edits;
  private final List<Consumer<KmsConfig>> listeners = new CopyOnWriteArrayList<>();
  private final Optional<FutileEdits> futile;
  private volatile State state;
  private volatile Optional<Long> readingSinceNanos = Optional.empty();
  private volatile long tickNanos;
  private List<String> warned;

  private LiveSettings(KmsConfig config, Optional<Reading> start) {
    this.start = start;
    Duration tick = config.tick().interval();
    this.edits = start.filter(_ -> !config.inEnclave()).map(all -> new SettingsEdits(all, tick));
    this.futile = start.map(FutileEdits::new);
    this.warned = start.map(first -> hints(first, first.ignored())).orElse(List.of());
    SettingsStatus status =
        start
            .map(first -> statusOf(first, List.of(), first.ignored()))
            .orElse(SettingsStatus.CURRENT);
    this.state = new State(config, status, start);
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
    long limit = current().tick().interval().toNanos();
    boolean isStalled =
        readingSinceNanos.filter(since -> tickNanos - since > limit * 3 / 2).isPresent();
    return isStalled ? state.status().with(STALLED) : state.status();
  }

  /**
   * Notes the monotonic time of a tick, so that {@link #status} can report a reading that hangs.
   */
  public void noteTick(long nowNanos) {
    tickNanos = nowNanos;
  }

  /** Returns the current value of {@code KMS_LOG_LEVELS}. */
  public LogLevels logLevels() {
    Optional<SettingValues> values = state.accepted().map(Reading::values);
    return values.flatMap(all -> all.find(Settings.LOG_LEVELS)).orElse(LogLevels.NONE);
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
    noteTick(nowNanos);
    readingSinceNanos = Optional.of(nowNanos);
    try {
      return edits.flatMap(all -> all.poll(nowNanos, wasRefused)).map(this::actOn);
    } finally {
      readingSinceNanos = Optional.empty();
    }
  }

  private SettingsUpdate actOn(SettingsEdits.Edit edit) {
    Optional<SettingsProblem> problem =
        edit.failure().or(() -> check(edit.reading().orElseThrow()));
    if (problem.isEmpty()) {
      return accept(edit.reading().orElseThrow());
    }
    state = new State(state.config(), state.status().with(problem.get()), state.accepted());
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
    IncompleteFile cut = new IncompleteFile(file, accepted, started);
    return cut.check()
        .or(() -> cut.checkEnd().filter(_ -> now.faults().isEmpty() && !changes(now).isEmpty()))
        .or(() -> cut.checkDrain().filter(_ -> mayDrain(accepted)));
  }

  /** An invalid value leaves a drain as it was. */
  private static boolean mayDrain(NodeFile file) {
    return Parsing.attempt(() -> drainTextOf(file).anyMatch(TypedText::isOn)).orElse(true);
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
    List<IgnoredSetting> ignored = new ArrayList<>(now.ignored());
    ignored.addAll(futile.orElseThrow().follow(now));
    List<String> hints = hints(now, ignored);
    List<String> warnings = hints.stream().filter(hint -> !warned.contains(hint)).toList();
    warned = hints;
    KmsConfig config = changes.isEmpty() ? current() : KmsConfigLoader.config(withRunning(now));
    List<String> pending = now.pendingRestart(start.orElseThrow());
    state = new State(config, statusOf(now, pending, ignored), Optional.of(now));
    if (!changes.isEmpty()) {
      listeners.forEach(listener -> listener.accept(config));
    }
    return new SettingsUpdate(changes, warnings);
  }

  private static SettingsStatus statusOf(
      Reading now, List<String> pending, List<IgnoredSetting> ignored) {
    // The only fault that an accepted reading can have is that of KMS_DRAIN.
    List<String> subjects =
        Stream.concat(
                ignored.stream().map(IgnoredSetting::subject),
                now.faults().stream().map(ConfigError::setting))
            .filter(subject -> !now.overridden().contains(subject))
            .distinct()
            .toList();
    return new SettingsStatus(Optional.empty(), pending, now.overridden(), subjects);
  }

  private static List<String> hints(Reading reading, List<IgnoredSetting> ignored) {
    List<String> hints = new ArrayList<>(SmallSizes.warnings(reading.values()));
    ignored.stream()
        .filter(one -> !reading.overridden().contains(one.subject()))
        .forEach(one -> hints.add(one.warning()));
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
