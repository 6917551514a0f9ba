package io.novakms.store;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Gives tests access to a store without the hash of its master secret. */
public final class TestStores {
  private TestStores() {}

  /** Returns an empty store that has no journal and only one clock. */
  public static DataStore inMemory(
      Wallet self, StoreLimits limits, Clock clock, RandomGenerator random) {
    return new DataStore(() -> self, limits, clock, clock, random, RecordLog.NONE);
  }

  /** Returns limits with the same quota for all apps, and no memory beyond the store's. */
  public static StoreLimits limits(long maxAppBytes, long maxStoreBytes, Duration retention) {
    return new StoreLimits(maxAppBytes, maxStoreBytes, 0, 0, retention, Map.of());
  }

  /**
   * Returns the changes after {@code position}, without those from the peers in {@code leaveOut}.
   */
  public static ChangeBatch after(
      ChangeFeed feed, long position, Predicate<Wallet> leaveOut, BatchLimit limit) {
    return feed.between(position, Long.MAX_VALUE, leaveOut, RecordScope.ALL, _ -> true, limit);
  }

  /** Returns the records under the store's present secret. */
  public static RecordsUnderSecret recordsOf(DataStore store) {
    return store.stored;
  }

  /** Stores a value with any timestamp. */
  public static DataRecord put(DataStore store, AppId app, String key, byte[] value, long ttlMs) {
    return store.stored.put(app, key, value, ttlMs, Stamping.ANY);
  }

  /** Deletes a value with any timestamp. */
  public static Optional<DataRecord> delete(DataStore store, AppId app, String key) {
    return store.stored.delete(app, key, Stamping.ANY);
  }
}
