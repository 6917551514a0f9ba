package io.novakms.node;

import io.novakms.sync.SyncContext;
import io.novakms.sync.Waits;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Lets the steps of an operation wait while they make progress, up to a common time limit. */
final class Patience {
  /** The time without progress after which a step is given up. */
  private static final Duration STALL = Duration.ofSeconds(20);

  static final Duration POLL = Duration.ofMillis(250);

  private final SyncContext context;
  private final long end;

  Patience(SyncContext context, Duration time) {
    this.context = context;
    this.end = context.ticker().nanos() + time.toNanos();
  }

  /**
   * Repeats {@code step} until it succeeds, and returns whether it has.
   *
   * @param progress changes whenever the awaited work advances
   */
  boolean repeat(BooleanSupplier step, LongSupplier progress) {
    OptionalLong seen = OptionalLong.empty();
    long seenAt = 0;
    while (!step.getAsBoolean()) {
      OptionalLong now = OptionalLong.of(progress.getAsLong());
      if (!now.equals(seen)) {
        seen = now;
        seenAt = context.ticker().nanos();
      }
      if (!hasTime() || context.ticker().nanos() - seenAt >= STALL.toNanos()) {
        return false;
      }
      pause(POLL);
    }
    return true;
  }

  void pause(Duration time) {
    Waits.atMost(time, new CompletableFuture<>(), context.scheduler());
  }

  boolean hasTime() {
    return !left().isZero() && !Thread.currentThread().isInterrupted();
  }

  Duration left() {
    return context.ticker().until(end);
  }
}
