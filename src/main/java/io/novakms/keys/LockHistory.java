package io.novakms.keys;

import io.novakms.crypto.LenientJson;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The changes that a record of locks has seen. It tells a lock that was lifted from one that was
 * lost. Changes belong to <em>branches</em>, within which each has seen all earlier ones ({@link
 * LockBranches}).
 *
 * @param branch the branch of the record's latest change; 0 before the first one
 * @param others the latest revision seen of each other branch, the most recently added last
 */
record LockHistory(long branch, SequencedMap<Long, Long> others) {
  static final LockHistory NONE = new LockHistory(0, new LinkedHashMap<>());

  /** Forgetting a branch loses no lock. A backup from that branch only brings its locks back. */
  static final int MAX_OTHERS = 64;

  /** The room that a further branch takes in a record. */
  static final int MAX_ENTRY_BYTES = 48;

  private static final String BRANCH = "begun_ms";
  private static final String OTHERS = "recovered";

  /** Reads the result of {@link #addTo}, or throws {@link IllegalArgumentException}. */
  static LockHistory of(JsonNode json) {
    SequencedMap<Long, Long> others = new LinkedHashMap<>();
    json.path(OTHERS)
        .forEachEntry(
            (branch, revision) -> others.put(Long.valueOf(branch), LenientJson.coerced(revision)));
    return new LockHistory(LenientJson.coerced(json.path(BRANCH)), others);
  }

  ObjectNode addTo(ObjectNode json) {
    ObjectNode seen = json.put(BRANCH, branch).putObject(OTHERS);
    others.forEach((other, revision) -> seen.put(other.toString(), revision));
    return json;
  }

  /** Returns the latest revision seen of another branch than the record's own; 0 if none. */
  long seenOf(long other) {
    return others.getOrDefault(other, 0L);
  }

  /** Returns the history of a change in {@code next}, to a record that had {@code revision}. */
  LockHistory continuedIn(long next, long revision) {
    SequencedMap<Long, Long> seen = new LinkedHashMap<>(others);
    if (revision > 0) {
      add(seen, branch, revision);
    }
    seen.remove(next);
    while (seen.size() > MAX_OTHERS) {
      seen.pollFirstEntry();
    }
    return new LockHistory(next, seen);
  }

  /** Returns this history together with that of another record, which has {@code revision}. */
  LockHistory including(LockHistory other, long revision) {
    SequencedMap<Long, Long> seen = new LinkedHashMap<>(other.others);
    others.forEach((known, latest) -> add(seen, known, latest));
    add(seen, other.branch, revision);
    return new LockHistory(branch, seen);
  }

  private static void add(SequencedMap<Long, Long> seen, long branch, long revision) {
    seen.putLast(branch, Math.max(revision, seen.getOrDefault(branch, 0L)));
  }
}
