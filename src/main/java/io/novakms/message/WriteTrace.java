package io.novakms.message;

import io.novakms.crypto.LenientJson;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What members know of earlier attempts of the write that a claim {@linkplain WriteName names}. All
 * times are Unix milliseconds.
 *
 * @param claimedMs the earliest ballot that was promised to the write's id, or {@link #NEVER}
 * @param idsSinceMs ids that were first claimed up to this time may be missing
 * @param memorySinceMs the outcome of every write up to this time was lost in a restart
 * @param heldMs the latest time of a stored record with the write's mark; 0 if there was none
 * @param isHeldByAll whether every member that is described here has stored that record
 * @param heldSinceMs records up to this time may have been stored without being remembered
 * @param earlierMark the mark of that record if it was sealed before a rotation; otherwise 0
 */
public record WriteTrace(
    long claimedMs,
    long idsSinceMs,
    long memorySinceMs,
    long heldMs,
    boolean isHeldByAll,
    long heldSinceMs,
    long earlierMark) {
  /** The time of something that did not happen. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The trace of a member that reports nothing. */
  public static final WriteTrace NONE = new WriteTrace(NEVER, 0, 0, 0, false, 0, 0);

  private static final String FIELD = "trace";
  private static final String CLAIMED = "claimed_ms";
  private static final String IDS_SINCE = "ids_since_ms";
  private static final String MEMORY_SINCE = "memory_since_ms";
  private static final String HELD = "held_ms";
  private static final String HELD_SINCE = "held_since_ms";
  private static final String EARLIER_MARK = "earlier_mark";

  /** Returns what the members of both traces know together. */
  public WriteTrace and(WriteTrace other) {
    return new WriteTrace(
        Math.min(claimedMs, other.claimedMs),
        Math.max(idsSinceMs, other.idsSinceMs),
        Math.min(memorySinceMs, other.memorySinceMs),
        Math.max(heldMs, other.heldMs),
        isHeldByAll && other.isHeldByAll,
        Math.max(heldSinceMs, other.heldSinceMs),
        earlierMark != 0 ? earlierMark : other.earlierMark);
  }

  static WriteTrace of(JsonNode response) {
    JsonNode json = response.path(FIELD);
    return new WriteTrace(
        LenientJson.coerced(json.path(CLAIMED), NEVER),
        LenientJson.coerced(json.path(IDS_SINCE)),
        LenientJson.coerced(json.path(MEMORY_SINCE)),
        LenientJson.coerced(json.path(HELD)),
        json.has(HELD),
        LenientJson.coerced(json.path(HELD_SINCE)),
        LenientJson.coerced(json.path(EARLIER_MARK)));
  }

  void writeTo(ObjectNode response) {
    if (equals(NONE)) {
      return;
    }
    ObjectNode json = response.putObject(FIELD);
    json.put(IDS_SINCE, idsSinceMs).put(MEMORY_SINCE, memorySinceMs).put(HELD_SINCE, heldSinceMs);
    if (claimedMs != NEVER) {
      json.put(CLAIMED, claimedMs);
    }
    if (isHeldByAll) {
      json.put(HELD, heldMs);
    }
    if (earlierMark != 0) {
      json.put(EARLIER_MARK, earlierMark);
    }
  }
}
