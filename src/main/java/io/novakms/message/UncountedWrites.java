package io.novakms.message;

import io.novakms.crypto.LenientJson;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Which writes a member that stored the records of a {@code delta} does not count as held by it: it
 * promised to conditional ones that nothing earlier counts ({@code claimed}), or may have forgotten
 * such a promise ({@code claimed_until_ms}). A record may have taken the place of the write that is
 * asked about, so that one's own time counts.
 *
 * @param untilMs none counts that was written at this time, or earlier
 * @param promises under which keys of others the same holds, until which time
 * @param predecessors the records that the member held before; an earlier write does not count
 */
public record UncountedWrites(
    long untilMs, Map<RecordKey, Long> promises, Map<RecordKey, Predecessor> predecessors) {
  /** All count. */
  public static final UncountedWrites NONE = new UncountedWrites(-1, Map.of(), Map.of());

  static final String UNTIL = "claimed_until_ms";
  static final String CLAIMED = "claimed";
  private static final String PROMISED = "promised_ms";

  /** Takes copies in the same order, so that a simulation sends the same bytes in every JVM. */
  public UncountedWrites {
    promises = Collections.unmodifiableMap(new LinkedHashMap<>(promises));
    predecessors = Collections.unmodifiableMap(new LinkedHashMap<>(predecessors));
  }

  static UncountedWrites of(JsonNode answer) {
    Map<RecordKey, Long> promises = new HashMap<>();
    for (JsonNode one : answer.path(CLAIMED)) {
      RecordKey key =
          SyncJson.read(() -> RecordKey.of(one), "it does not say which records it counts");
      promises.merge(key, LenientJson.coerced(one.path(PROMISED)), Math::max);
    }
    long untilMs = LenientJson.coerced(answer.path(UNTIL), -1);
    return new UncountedWrites(untilMs, promises, Predecessor.allOf(answer));
  }

  /** Adds this to the answer to a {@code delta}. */
  public void writeTo(ObjectNode answer) {
    if (untilMs >= 0) {
      answer.put(UNTIL, untilMs);
    }
    promises.forEach(
        (key, ms) -> key.writeTo(answer.withArrayProperty(CLAIMED).addObject()).put(PROMISED, ms));
  }

  /** Until which time no write under {@code recordKey} counts; negative where each does. */
  public long untilMs(RecordKey recordKey) {
    return Math.max(untilMs, promises.getOrDefault(recordKey, -1L));
  }
}
