package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.store.DataRecord;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The record that a member held under a key just before it merged a {@code delta}. It tells the
 * writer whether its write is stamped later than every write that was acknowledged before it.
 *
 * @param atMs the time of that record
 * @param mark its {@linkplain DataRecord#mark mark}
 * @param shownMs of the key's records from after this time up to that of the pushed one, the member
 *     showed only those in {@code shown} to a read or a claim
 * @param shown records that it showed
 */
public record Predecessor(long atMs, long mark, long shownMs, List<RecordStamp> shown) {
  private static final String FIELD = "predecessors";
  private static final String AT = "at_ms";
  private static final String MARK = "mark";
  private static final String SHOWN = "shown_ms";
  private static final String LISTED = "shown";
  private static final String LISTED_AFTER = "listed_after_ms";

  /** Takes a copy of the list. */
  public Predecessor {
    shown = List.copyOf(shown);
  }

  /**
   * Returns whether the member objects to the time of {@code write}. It does not if it has shown
   * the write, because it then had no later record at some moment after the write began.
   */
  public boolean objectsTo(DataRecord write) {
    RecordStamp stamp = RecordStamp.of(write);
    return new RecordStamp(atMs, mark).mayWinOver(stamp) && !shown.contains(stamp);
  }

  /** Adds this to the response to a {@code delta}. */
  public void writeTo(ObjectNode response, RecordKey recordKey) {
    ObjectNode json = recordKey.writeTo(response.withArrayProperty(FIELD).addObject());
    // A writer that does not read the list must take every record in it as shown.
    long latestMs = shown.stream().mapToLong(RecordStamp::atMs).reduce(shownMs, Math::max);
    json.put(AT, atMs).put(MARK, mark).put(SHOWN, latestMs);
    if (!shown.isEmpty()) {
      json.put(LISTED_AFTER, shownMs);
      shown.forEach(stamp -> json.withArrayProperty(LISTED).add(stamp.toJson()));
    }
  }

  /**
   * Reads those in the response to a {@code delta}.
   *
   * @throws NotAcknowledgedException if one is malformed
   */
  static Map<RecordKey, Predecessor> allOf(JsonNode response) {
    Stream<JsonNode> all = response.path(FIELD).valueStream();
    return SyncJson.read(
        () -> all.collect(Collectors.toMap(RecordKey::of, Predecessor::of, (first, _) -> first)),
        "its list of predecessors is malformed");
  }

  private static Predecessor of(JsonNode json) {
    return new Predecessor(
        LenientJson.coerced(json.path(AT)),
        LenientJson.coerced(json.path(MARK)),
        LenientJson.coerced(json.path(LISTED_AFTER), LenientJson.coerced(json.path(SHOWN))),
        json.path(LISTED).valueStream().map(RecordStamp::read).toList());
  }
}
