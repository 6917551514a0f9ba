package io.novakms.config;

import java.time.Duration;
import java.util.Optional;

/**
 * Reads a running node's settings again, and reports an edit once it has come to rest. An editor
 * empties a file before it writes, and a console sets several properties one after the other, so a
 * single reading proves nothing. Not thread-safe.
 */
final class SettingsEdits {
  /** The settings at one moment, or else the reason why the file could not be read. */
  record Edit(Optional<Reading> reading, Optional<SettingsProblem> failure) {
    private boolean isSameAs(Edit other) {
      return failure.equals(other.failure)
          && (failure.isPresent() || reading.orElseThrow().isSameAs(other.reading.orElseThrow()));
    }
  }

  private final Sources sources;
  private final Duration rest;
  private Edit latest;
  private long seenSinceNanos;
  private boolean isAtRest = true;

  /**
   * Begins with the reading of the node's start.
   *
   * @param rest for how long two readings must agree
   */
  SettingsEdits(Reading start, Duration rest) {
    this.sources = start.sources();
    this.rest = rest;
    this.latest = new Edit(Optional.of(start), Optional.empty());
  }

  /**
   * Reads the settings, and returns them if they have just come to rest.
   *
   * @param repeats whether to return settings that have been returned before
   */
  Optional<Edit> poll(long nowNanos, boolean repeats) {
    Edit now = read();
    if (!now.isSameAs(latest)) {
      latest = now;
      seenSinceNanos = nowNanos;
      isAtRest = false;
      return Optional.empty();
    }
    boolean isDue = isAtRest ? repeats : nowNanos - seenSinceNanos >= rest.toNanos();
    isAtRest |= isDue;
    return isDue ? Optional.of(now) : Optional.empty();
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
