package io.novakms.testing;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** A wall clock that stands still until it is set, forwards or backwards. */
public final class SettableClock extends UtcClock {
  private final AtomicLong millis;

  /** A clock that shows {@code millis} since 1970. */
  public SettableClock(long millis) {
    this.millis = new AtomicLong(millis);
  }

  /** Sets it to {@code value}, in milliseconds since 1970. */
  public void set(long value) {
    millis.set(value);
  }

  /** Moves it by {@code delta} milliseconds. */
  public void advance(long delta) {
    millis.addAndGet(delta);
  }

  @Override
  public long millis() {
    return millis.get();
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }
}
