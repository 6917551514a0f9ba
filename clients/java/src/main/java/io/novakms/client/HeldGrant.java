package io.novakms.client;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** The grant under which a client acts, and its renewal from a file or a function. Thread-safe. */
final class HeldGrant {
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  private final Supplier<Grant> source;
  private final GrantSupplier supplier;
  private final boolean isFile;
  private final InstantSource clock;
  private final ReentrantLock renewing = new ReentrantLock();
  private volatile Grant current;
  private volatile Instant askedAt = Instant.MIN;
  private boolean hasWarnedOfEnd;
  private boolean hasWarnedOfSource;

  /** Takes grants from {@code source}, which is asked for each call if it reads a file. */
  HeldGrant(Supplier<Grant> source, boolean isFile, InstantSource clock) {
    this.source = Objects.requireNonNull(source, "source");
    this.supplier = new GrantSupplier(source, clock);
    this.isFile = isFile;
    this.clock = clock;
  }

  /** Returns the grant for one attempt. {@link #renewIfDue} must have succeeded before. */
  Grant current() {
    return current;
  }

  /**
   * Asks the source if that is due. While the grant is valid, only the call that starts the
   * supplier waits for it, and keeps half of its time.
   *
   * @throws NovaKmsException.Unavailable if there has never been a grant, or it has expired and the
   *     supplier has not returned
   */
  void renewIfDue(Deadline deadline) {
    if (isDue()) {
      renew(deadline, !isUsable(), this::isDue);
    }
    if (current == null || (supplier.isPending() && !isUsable())) {
      throw new NovaKmsException.Unavailable("the grant's supplier has not returned in time", null);
    }
  }

  /**
   * Asks the source because all nodes have refused a grant, and returns whether there is another.
   */
  boolean replaces(Grant refused, Deadline deadline) {
    renew(deadline, true, () -> current == refused && (isFile || hasPaused()));
    return current != refused;
  }

  private boolean isUsable() {
    return current != null && clock.instant().isBefore(current.expiresAt());
  }

  private boolean isDue() {
    return isFile
        || current == null
        || (hasPaused() && timeLeft().compareTo(validity().dividedBy(2)) <= 0);
  }

  /** The clock may have been set back. */
  private boolean hasPaused() {
    return Duration.between(askedAt, clock.instant()).abs().compareTo(MIN_PAUSE) >= 0;
  }

  private void renew(Deadline deadline, boolean isNeeded, Supplier<Boolean> isStillDue) {
    try {
      Duration wait = isNeeded ? deadline.left() : Duration.ZERO;
      if (!renewing.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    try {
      if (isStillDue.get()) {
        Duration spare = supplier.needsNewRun() ? deadline.left().dividedBy(2) : Duration.ZERO;
        ask(isNeeded ? deadline.left() : spare);
      }
    } finally {
      renewing.unlock();
    }
  }

  private void ask(Duration wait) {
    try {
      Optional<Grant> next = isFile ? Optional.of(source.get()) : supplier.get(wait);
      if (next.isEmpty()) {
        return;
      }
      accept(next.get());
      hasWarnedOfSource = false;
    } catch (RuntimeException e) {
      // The app's supplier can throw anything, and a file is empty while it is being replaced.
      if (current == null) {
        throw new NovaKmsException.Unavailable("there is no grant: " + e.getMessage(), e);
      }
      if (!hasWarnedOfSource) {
        Warning.GRANT_NOT_RENEWED.log(current, current.expiresAt(), e.getMessage());
      }
      hasWarnedOfSource = true;
    }
    askedAt = clock.instant();
    warnOfEnd();
  }

  private void accept(Grant next) {
    if (current != null && !next.hasAppAndHolderOf(current)) {
      throw new IllegalArgumentException(
          "its replacement is for another app or holder, which needs a new client");
    }
    if (current == null || !next.id().equals(current.id())) {
      current = next;
      hasWarnedOfEnd = false;
    }
  }

  private void warnOfEnd() {
    Duration margin = Collections.max(List.of(validity().dividedBy(10), Duration.ofHours(1)));
    if (!hasWarnedOfEnd && validity().toDays() >= 1 && timeLeft().compareTo(margin) < 0) {
      hasWarnedOfEnd = true;
      Warning.GRANT_ENDS.log(current, current.expiresAt());
    }
  }

  private Duration validity() {
    return Duration.between(current.issuedAt(), current.expiresAt());
  }

  private Duration timeLeft() {
    return Duration.between(clock.instant(), current.expiresAt());
  }
}
