package io.novakms.sync.claim;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.message.RecordKey;
import io.novakms.model.Ticker;
import io.novakms.store.DataRecord;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the latest record that this node has acknowledged or decided, for keys on which a read has
 * just found the members to differ. If a key is written without a pause, a majority may never hold
 * the same record, and a read returns one of these instead. Thread-safe.
 */
final class SettledRecords {
  private static final Duration KEPT = Duration.ofSeconds(5);
  private static final long MAX_BYTES = 8 << 20;
  private static final int ENTRY_BYTES = 200;

  private final Cache<RecordKey, Optional<DataRecord>> watched;

  SettledRecords(Ticker ticker) {
    this.watched =
        Caffeine.newBuilder()
            .maximumWeight(MAX_BYTES)
            .weigher(SettledRecords::bytes)
            .expireAfterWrite(KEPT)
            .ticker(ticker::nanos)
            .executor(Runnable::run)
            .build();
  }

  private static int bytes(RecordKey key, Optional<DataRecord> record) {
    return ENTRY_BYTES + 2 * key.key().length() + record.map(DataRecord::chargedBytes).orElse(0);
  }

  /** Returns the latest settled record of {@code key}, and keeps the next ones. */
  Optional<DataRecord> watch(RecordKey key) {
    return watched.get(key, none -> Optional.empty());
  }

  /** Notes a record that has taken effect, and will never get another time as the same write. */
  void add(RecordKey key, DataRecord record) {
    watched
        .asMap()
        .computeIfPresent(
            key,
            (same, kept) ->
                kept.filter(one -> one.isLaterThan(record)).or(() -> Optional.of(record)));
  }

  void sweep() {
    watched.cleanUp();
  }

  void clear() {
    watched.invalidateAll();
  }
}
