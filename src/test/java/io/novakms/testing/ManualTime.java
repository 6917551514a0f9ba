package io.novakms.testing;

import io.novakms.model.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** Time that moves only when a test says so: both the wall clock and the monotonic one. */
public final class ManualTime extends UtcClock implements Ticker {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final AtomicLong nanos = new AtomicLong();

  @Override
  public long nanos() {
    return nanos.get();
  }

  @Override
  public Instant instant() {
    return START.plusNanos(nanos.get());
  }

  /** Lets both clocks advance. */
  public void advance(Duration by) {
    nanos.addAndGet(by.toNanos());
  }
}
