package io.novakms.keys;

import io.novakms.crypto.LenientJson;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The changes that a record of locks has seen. It tells a lock that was lifted from one that was
 * lost, because an app's record begins anew after a loss of data.
 *
 * @param begunMs the time of the record's first change, which identifies it; 0 before that
 * @param recovered for each lost record by its {@code begunMs}, the revision whose locks were added
 */
record LockHistory(long begunMs, Map<Long, Long> recovered) {
  static final LockHistory NONE = new LockHistory(0, Map.of());

  private static final String BEGUN_MS = "begun_ms";
  private static final String RECOVERED = "recovered";

  /** Reads the result of {@link #addTo}, or throws {@link IllegalArgumentException}. */
  static LockHistory of(JsonNode json) {
    Map<Long, Long> recovered = new TreeMap<>();
    json.path(RECOVERED)
        .forEachEntry(
            (begun, revision) -> recovered.put(Long.valueOf(begun), LenientJson.coerced(revision)));
    return new LockHistory(LenientJson.coerced(json.path(BEGUN_MS)), recovered);
  }

  ObjectNode addTo(ObjectNode json) {
    ObjectNode lost = json.put(BEGUN_MS, begunMs).putObject(RECOVERED);
    recovered.forEach((begun, revision) -> lost.put(begun.toString(), revision));
    return json;
  }

  LockHistory begunBy(Instant now) {
    return begunMs == 0 ? new LockHistory(now.toEpochMilli(), recovered) : this;
  }

  boolean beganWith(LockHistory other) {
    return begunMs == other.begunMs;
  }

  /** Returns whether the locks of {@code revision} of the {@code other} record have been added. */
  boolean hasRecovered(LockHistory other, long revision) {
    return recovered.getOrDefault(other.begunMs, 0L) >= revision;
  }

  LockHistory including(LockHistory other, long revision) {
    Map<Long, Long> all = new TreeMap<>(recovered);
    other.recovered.forEach((begun, seen) -> all.merge(begun, seen, Math::max));
    all.merge(other.begunMs, revision, Math::max);
    return new LockHistory(begunMs, all);
  }
}
