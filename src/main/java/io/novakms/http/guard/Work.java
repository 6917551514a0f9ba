package io.novakms.http.guard;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The work of one request that its {@linkplain MessageSize size} does not show, in the unit of rate
 * limits. Every step whose length a caller chooses adds to it, even if the request then fails. The
 * benchmarks' part {@code cost} compares the result with the CPU time. Thread-safe.
 */
public final class Work {
  /** A kind of work, and how much of it takes about as long as an ordinary request. */
  public enum Unit {
    /** A byte of a stored value that is decrypted or compared, or one that is hashed repeatedly. */
    BYTE(128 * 1024),
    /** A character of a policy that is parsed. */
    POLICY_CHAR(4_000),
    /** A comparison that a policy's rule makes. */
    COMPARISON(10_000),
    /** Work of a known size. */
    REQUEST(1);

    private final double perRequest;

    Unit(int perRequest) {
      this.perRequest = perRequest;
    }
  }

  private final AtomicLongArray counts = new AtomicLongArray(Unit.values().length);

  /** Adds {@code count} of {@code unit}. */
  public void add(Unit unit, long count) {
    counts.addAndGet(unit.ordinal(), count);
  }

  /** Returns how many requests this work counts as, rounded down. An ordinary request has none. */
  long requests() {
    double requests = 0;
    for (Unit unit : Unit.values()) {
      requests += counts.get(unit.ordinal()) / unit.perRequest;
    }
    return (long) requests;
  }
}
