package io.novakms.registry.rpc;

import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.OptionalLong;

/** Distinguishes a lasting condition from one that a lagging provider shows briefly. */
public final class LastingCondition {
  private final Duration duration;
  private final Ticker ticker;
  private OptionalLong since = OptionalLong.empty();

  public LastingCondition(Duration duration, Ticker ticker) {
    this.duration = duration;
    this.ticker = ticker;
  }

  /**
   * Records whether the condition holds now.
   *
   * @return true if it has held for the whole duration, after which the measurement starts again
   */
  public boolean hasLasted(boolean holds) {
    long now = ticker.nanos();
    long start = since.orElse(now);
    boolean hasLasted = holds && now - start >= duration.toNanos();
    since = holds && !hasLasted ? OptionalLong.of(start) : OptionalLong.empty();
    return hasLasted;
  }
}
