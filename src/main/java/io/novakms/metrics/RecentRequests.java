package io.novakms.metrics;

import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests of apps in a sliding window, which moves in steps. Takes no lock. */
public final class RecentRequests {
  /** The time that the counts cover. */
  public static final Duration WINDOW = Duration.ofMinutes(5);

  private final Ticker ticker;
  private final long origin;
  private final AtomicReferenceArray<Slot> slots;

  /**
   * The counts of one window.
   *
   * @param answered all requests
   * @param refused those with a status from 400 to 499, except 404, which is a read's usual answer
   * @param failed those with a status of 500 or above, and batches in which an operation had one
   */
  public record Totals(long answered, long refused, long failed) {}

  private record Slot(long number, LongAdder answered, LongAdder refused, LongAdder failed) {}

  /** Divides the window into {@code steps}. Fewer steps take less memory. */
  RecentRequests(Ticker ticker, int steps) {
    this.slots = new AtomicReferenceArray<>(steps);
    this.ticker = ticker;
    this.origin = ticker.nanos();
  }

  void answered(boolean isRefused) {
    Slot slot = current();
    slot.answered().increment();
    if (isRefused) {
      slot.refused().increment();
    }
  }

  void failed() {
    current().failed().increment();
  }

  /** Returns the counts of the last {@link #WINDOW}. */
  public Totals totals() {
    long oldest = number() - slots.length() + 1;
    long answered = 0;
    long refused = 0;
    long failed = 0;
    for (int i = 0; i < slots.length(); i++) {
      Slot slot = slots.get(i);
      if (slot != null && slot.number() >= oldest) {
        answered += slot.answered().sum();
        refused += slot.refused().sum();
        failed += slot.failed().sum();
      }
    }
    return new Totals(answered, refused, failed);
  }

  private Slot current() {
    long number = number();
    int index = Math.floorMod(number, slots.length());
    Slot seen = slots.get(index);
    if (seen == null || seen.number() < number) {
      Slot fresh = new Slot(number, new LongAdder(), new LongAdder(), new LongAdder());
      slots.compareAndSet(index, seen, fresh);
    }
    return slots.get(index);
  }

  private long number() {
    return (ticker.nanos() - origin) / (WINDOW.toNanos() / slots.length());
  }
}
