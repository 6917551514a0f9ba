package io.novakms.config;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Reads a running node's settings again, and reports an edit once it has come to rest. An editor
 * empties a file before it writes, and a console sets several properties one after the other, so a
 * single reading proves nothing. Not thread-safe.
 */
final class SettingsEdits {
  /** An edit takes effect or is reported within this number of readings. */
  private static final int MAX_READINGS = 3;

  /** Lets an operator apply an edit by starting ticks, however long the regular interval is. */
  private static final Duration MAX_REST = Duration.ofMillis(2500);

  private static final Edit RESTLESS =
      new Edit(
          Optional.empty(),
          Optional.of(
              SettingsProblem.ofFile("node.env or a system property changes at every tick")));

  /** The settings at one moment, or else the reason why they are unknown. */
  record Edit(Optional<Reading> reading, Optional<SettingsProblem> failure) {
    private boolean isSameAs(Edit other) {
      return failure.equals(other.failure)
          && (failure.isPresent() || reading.orElseThrow().isSameAs(other.reading.orElseThrow()));
    }

    private Optional<Object> fileVersion() {
      return reading.flatMap(all -> all.sources().file()).map(NodeFile::version);
    }
  }

  private final Sources sources;
  private final Duration rest;
  private Edit latest;
  private long countedAtNanos;

  /** The readings since the settings were last at rest. */
  private int unsettled;

  /** The readings in a row that found {@link #latest}. */
  private int agreeing;

  /**
   * Begins with the reading of the node's start.
   *
   * @param tick the regular interval of the readings
   */
  SettingsEdits(Reading start, Duration tick) {
    this.sources = start.sources();
    // The next regular tick confirms an edit, but not one that follows at once.
    this.rest = Collections.min(List.of(tick.dividedBy(2), MAX_REST));
    this.latest = new Edit(Optional.of(start), Optional.empty());
  }

  /**
   * Reads the settings, and returns them if they have just come to rest, or a failure if they keep
   * changing.
   *
   * @param repeats whether to return settings that have been returned before
   */
  Optional<Edit> poll(long nowNanos, boolean repeats) {
    Edit now = read();
    boolean isSame = now.isSameAs(latest);
    if (isSame && unsettled == 0) {
      return Optional.of(now).filter(any -> repeats);
    }
    boolean isLater = unsettled == 0 || nowNanos - countedAtNanos >= rest.toNanos();
    if (isSame && !isLater) {
      return Optional.empty();
    }
    boolean isUntouched = isSame && now.fileVersion().equals(latest.fileVersion());
    latest = now;
    countedAtNanos = nowNanos;
    agreeing = isSame ? agreeing + 1 : 1;
    // Two readings may have met the same half of a file that a tool keeps writing.
    if (isUntouched || agreeing == MAX_READINGS) {
      unsettled = 0;
      return Optional.of(now);
    }
    unsettled++;
    return Optional.of(RESTLESS).filter(any -> unsettled >= MAX_READINGS);
  }

  private Edit read() {
    try {
      Sources now = sources.file().map(NodeFile::readAgain).map(sources::with).orElse(sources);
      return new Edit(Optional.of(Reading.of(now)), Optional.empty());
    } catch (InvalidValueException e) {
      String summary = sources.file().orElseThrow().withoutPaths(e.getMessage());
      return new Edit(Optional.empty(), Optional.of(new SettingsProblem(summary, e.getMessage())));
    }
  }
}
