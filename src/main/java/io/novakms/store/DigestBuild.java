package io.novakms.store;

import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Adds the records that a store already holds to a new {@link StoreDigest}, in bounded steps. The
 * store adds later changes itself. Thread-safe.
 */
final class DigestBuild {

  /** Number of records after which a step ends. */
  static final int STEP_RECORDS = 4 * StoreWalk.SLICE;

  final StoreDigest digest;
  private final Supplier<StoreWalk> walks;
  private volatile boolean isComplete;
  private StoreWalk walk;

  DigestBuild(StoreDigest digest, Supplier<StoreWalk> walks) {
    this.digest = digest;
    this.walks = walks;
  }

  boolean isComplete() {
    return isComplete;
  }

  /** Adds some records, and returns whether the digest is complete. */
  synchronized boolean step(Supplier<? extends ToLongFunction<byte[]>> hash) {
    if (walk == null) {
      digest.begin(hash.get());
      walk = walks.get();
    }
    int added = 0;
    while (added < STEP_RECORDS && walk.hasNext()) {
      added += walk.digestNext();
    }
    isComplete = !walk.hasNext();
    return isComplete;
  }
}
