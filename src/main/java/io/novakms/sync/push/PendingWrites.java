package io.novakms.sync.push;

import io.novakms.message.Predecessor;
import io.novakms.message.RecordKey;
import io.novakms.message.UncountedWrites;
import io.novakms.quorum.IncarnationView;
import io.novakms.store.Change;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The writes that wait to be answered. Not thread-safe: {@link DeltaPush} guards it. */
final class PendingWrites {
  private final Map<PendingWrite, Place> writes = new LinkedHashMap<>();
  private final Map<RecordKey, Set<PendingWrite>> byKey = new HashMap<>();

  /** The key of a write, and the head of the change feed before the write was stored. */
  private record Place(RecordKey recordKey, long head) {}

  void add(PendingWrite write, RecordKey recordKey, long head) {
    writes.put(write, new Place(recordKey, head));
    byKey.computeIfAbsent(recordKey, any -> new LinkedHashSet<>()).add(write);
  }

  void remove(PendingWrite write) {
    Place place = writes.remove(write);
    if (place != null) {
      byKey.get(place.recordKey()).remove(write);
      byKey.computeIfPresent(place.recordKey(), (_, others) -> others.isEmpty() ? null : others);
    }
  }

  /** Returns a position of the change feed that precedes the records of all waiting writes. */
  long before() {
    // Writes are added in the order of their heads.
    return writes.isEmpty() ? Long.MAX_VALUE : writes.values().iterator().next().head();
  }

  boolean isEmpty() {
    return writes.isEmpty();
  }

  /** Whether one of {@code changes} is to a key that a write is waiting for. */
  boolean isAmong(Collection<Change> changes) {
    return changes.stream()
        .anyMatch(change -> byKey.containsKey(new RecordKey(change.app(), change.record().key())));
  }

  /**
   * A peer took every one of {@code changes} into its memory number {@code memory}, and does not
   * count the writes that are {@code uncounted} as held.
   */
  void acknowledged(
      Collection<Change> changes, int memory, IncarnationView view, UncountedWrites uncounted) {
    if (isEmpty()) {
      return;
    }
    for (Change change : changes) {
      RecordKey recordKey = new RecordKey(change.app(), change.record().key());
      for (PendingWrite write : byKey.getOrDefault(recordKey, Set.of())) {
        Optional<Predecessor> held = Optional.ofNullable(uncounted.predecessors().get(recordKey));
        write.acknowledged(change.record(), memory, view, uncounted.untilMs(recordKey), held);
      }
    }
  }

  /** Ends the waiting for those that a member did not count: a claim decides on them. */
  void endClaimed() {
    writes.keySet().forEach(PendingWrite::endClaimed);
  }

  Collection<PendingWrite> all() {
    return writes.keySet();
  }

  /** Ends the waiting for all of them. */
  void end() {
    writes.keySet().forEach(write -> write.result().complete(new WriteResult.Ended()));
  }
}
