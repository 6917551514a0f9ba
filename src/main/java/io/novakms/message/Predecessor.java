package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.store.DataRecord;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The record that a member held under a key just before it merged a {@code delta}. It tells the
 * writer whether its write is stamped later than every write that was acknowledged before it.
 *
 * @param atMs the time of that record
 * @param mark its {@linkplain DataRecord#mark mark}
 * @param shownMs the member showed no record of the key with a later time to a claim
 */
public record Predecessor(long atMs, long mark, long shownMs) {
  private static final String FIELD = "predecessors";
  private static final String AT = "at_ms";
  private static final String MARK = "mark";
  private static final String SHOWN = "shown_ms";

  /** Returns whether this is another write than {@code write}, and may win over it. */
  public boolean mayWinOver(DataRecord write) {
    return atMs > write.updatedAtMs() || atMs == write.updatedAtMs() && mark != write.mark();
  }

  /** Adds this to the response to a {@code delta}. */
  public void writeTo(ObjectNode response, RecordKey recordKey) {
    ObjectNode json = response.withArrayProperty(FIELD).addObject();
    recordKey.writeTo(json);
    json.put(AT, atMs).put(MARK, mark).put(SHOWN, shownMs);
  }

  /**
   * Reads those in the response to a {@code delta}.
   *
   * @throws NotAcknowledgedException if one is malformed
   */
  static Map<RecordKey, Predecessor> allOf(JsonNode response) {
    try {
      return response
          .path(FIELD)
          .valueStream()
          .collect(Collectors.toMap(RecordKey::of, Predecessor::of, (first, second) -> first));
    } catch (IllegalArgumentException e) {
      throw new NotAcknowledgedException("its list of predecessors is malformed");
    }
  }

  private static Predecessor of(JsonNode json) {
    return new Predecessor(
        json.path(AT).asLong(), json.path(MARK).asLong(), json.path(SHOWN).asLong());
  }
}
