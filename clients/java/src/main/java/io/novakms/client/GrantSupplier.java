package io.novakms.client;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs an app's supplier of grants on a thread of its own, so that no call waits for it beyond its
 * deadline. A run outlasts the call that began it, because other calls may have more time. Only one
 * thread at a time may call {@link #get} or {@link #needsNewRun}.
 */
final class GrantSupplier {
  private final Supplier<Grant> supplier;
  private final InstantSource clock;
  private volatile FutureTask<Grant> run;
  private Instant begunAt;

  GrantSupplier(Supplier<Grant> supplier, InstantSource clock) {
    this.supplier = Objects.requireNonNull(supplier, "grants");
    this.clock = clock;
  }

  /** Returns whether a call has left a run without taking its result. */
  boolean isPending() {
    return run != null;
  }

  /**
   * Returns the grant of the pending run or of a new one; empty if it takes longer than {@code
   * wait}. A run that began more than {@link NovaKms#DEADLINE} ago is interrupted and replaced.
   *
   * @throws IllegalStateException if the supplier throws or returns null
   */
  Optional<Grant> get(Duration wait) {
    if (needsNewRun()) {
      begin();
    }
    try {
      Grant grant = run.get(wait.toNanos(), TimeUnit.NANOSECONDS);
      run = null;
      return Optional.of(grant);
    } catch (ExecutionException e) {
      run = null;
      throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /** Returns whether {@link #get} would begin a run. The clock may have been set back. */
  boolean needsNewRun() {
    return run == null
        || Duration.between(begunAt, clock.instant()).abs().compareTo(NovaKms.DEADLINE) > 0;
  }

  private void begin() {
    if (run != null) {
      run.cancel(true);
    }
    FutureTask<Grant> next =
        new FutureTask<>(
            () -> Objects.requireNonNull(supplier.get(), "the supplier returned null"));
    Http.daemon(next).start();
    begunAt = clock.instant();
    run = next;
  }
}
