package io.novakms.sync.claim;

import io.novakms.message.KeyIds;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordKey;
import io.novakms.message.WriteTrace;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The request ids for which this member has made a promise within {@link RecentWrites#KEPT}. A
 * key's history holds only its latest outcomes; this table tells a new id from one whose outcome
 * has dropped out. Safe for use by many threads.
 */
final class ClaimedIds {
  /** Maximum number of ids per key. */
  static final int MAX_PER_KEY = 8_192;

  /** Number of ids in all, about 16 MiB, from which a key's new id displaces its oldest one. */
  private static final int MAX_IDS = 200_000;

  private final ClaimWriter writer;

  // Guarded by the lock of this object.
  private final Map<RecordKey, OfKey> keys = new HashMap<>();
  private int count;

  private static final class OfKey {
    private final Map<Long, Long> firstClaims = new LinkedHashMap<>(2);
    private long sinceMs;
  }

  ClaimedIds(ClaimWriter writer) {
    this.writer = writer;
  }

  /** Returns the time of the first promise to {@code id}, or {@link WriteTrace#NEVER}. */
  synchronized long firstClaimMs(RecordKey recordKey, long id) {
    OfKey ids = keys.get(recordKey);
    return ids == null ? WriteTrace.NEVER : ids.firstClaims.getOrDefault(id, WriteTrace.NEVER);
  }

  /** Returns the time up to which ids of the key were dropped early; 0 if none was. */
  synchronized long sinceMs(RecordKey recordKey) {
    OfKey ids = keys.get(recordKey);
    return ids == null ? 0 : ids.sinceMs;
  }

  /** Records a promise to {@code id} for a ballot of {@code timeMs}; as {@link #merge}. */
  void add(RecordKey recordKey, long id, long timeMs) {
    merge(recordKey, new KeyIds(0, Map.of(id, timeMs)));
  }

  private void put(RecordKey recordKey, long id, long timeMs) {
    OfKey ids = keys.computeIfAbsent(recordKey, none -> new OfKey());
    count -= ids.firstClaims.size();
    ids.firstClaims.merge(id, timeMs, Math::min);
    int size = ids.firstClaims.size();
    if (size > MAX_PER_KEY || size > 1 && count + size > MAX_IDS) {
      Iterator<Long> oldest = ids.firstClaims.values().iterator();
      ids.sinceMs = Math.max(ids.sinceMs, oldest.next());
      oldest.remove();
    }
    count += ids.firstClaims.size();
  }

  /** Returns a copy of the ids of a key. */
  synchronized KeyIds of(RecordKey recordKey) {
    OfKey ids = keys.get(recordKey);
    return ids == null ? KeyIds.NONE : new KeyIds(ids.sinceMs, ids.firstClaims);
  }

  /** Adds ids. If the journal does not take them, it throws and nothing changes. */
  synchronized void merge(RecordKey recordKey, KeyIds theirs) {
    boolean isNew =
        theirs.sinceMs() > sinceMs(recordKey)
            || theirs.firstClaims().entrySet().stream()
                .anyMatch(id -> id.getValue() < firstClaimMs(recordKey, id.getKey()));
    if (isNew) {
      writer.write(() -> ClaimCodec.ids(recordKey, theirs));
      restore(recordKey, theirs, Long.MIN_VALUE);
    }
  }

  /** Takes back ids from the journal, except those from before {@code overMs}. */
  synchronized void restore(RecordKey recordKey, KeyIds theirs, long overMs) {
    for (Map.Entry<Long, Long> id : theirs.firstClaims().entrySet()) {
      if (id.getValue() >= overMs) {
        put(recordKey, id.getKey(), id.getValue());
      }
    }
    if (theirs.sinceMs() > 0) {
      OfKey ids = keys.computeIfAbsent(recordKey, none -> new OfKey());
      ids.sinceMs = Math.max(ids.sinceMs, theirs.sinceMs());
    }
  }

  /** Forgets the ids that are over at {@code nowMs}. */
  synchronized void sweep(long nowMs) {
    long overMs = nowMs - RecentWrites.KEPT.toMillis();
    count = 0;
    for (OfKey ids : keys.values()) {
      ids.firstClaims.values().removeIf(atMs -> atMs < overMs);
      count += ids.firstClaims.size();
    }
    keys.values().removeIf(ids -> ids.firstClaims.isEmpty() && ids.sinceMs < overMs);
  }
}
