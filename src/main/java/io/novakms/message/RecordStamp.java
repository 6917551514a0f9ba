package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.store.DataRecord;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Identifies one record of a key without its value. In JSON it is an array of the two numbers.
 *
 * @param atMs the record's time, in Unix milliseconds
 * @param mark the record's {@linkplain DataRecord#mark mark}
 */
public record RecordStamp(long atMs, long mark) implements Comparable<RecordStamp> {
  /** The stamp of a key that has no record. It is earlier than all others. */
  public static final RecordStamp NONE = new RecordStamp(-1, 0);

  /** Returns the stamp of {@code record}. */
  public static RecordStamp of(DataRecord record) {
    return new RecordStamp(record.updatedAtMs(), record.mark());
  }

  /** Returns the stamp of {@code record}, or {@link #NONE}. */
  public static RecordStamp of(Optional<DataRecord> record) {
    return record.map(RecordStamp::of).orElse(NONE);
  }

  /**
   * Reads a stamp. A missing field means {@link #NONE}.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static RecordStamp read(JsonNode json) {
    if (json.isMissingNode()) {
      return NONE;
    }
    if (!fitsLong(json.path(0)) || !fitsLong(json.path(1))) {
      throw new IllegalArgumentException("a stamp must be an array of two numbers");
    }
    return new RecordStamp(LenientJson.number(json.get(0)), LenientJson.number(json.get(1)));
  }

  private static boolean fitsLong(JsonNode json) {
    return json.isNumber() && json.asLongOpt().isPresent();
  }

  /** Returns whether this names a record. */
  public boolean exists() {
    return atMs >= 0;
  }

  /**
   * Returns whether this record may win over {@code other}. The values decide between two records
   * of the same millisecond, so each of those may win over the other.
   */
  public boolean mayWinOver(RecordStamp other) {
    return atMs >= other.atMs && !equals(other);
  }

  /** Orders by time. Within one millisecond, this is not the order in which records win. */
  @Override
  public int compareTo(RecordStamp other) {
    return atMs == other.atMs ? Long.compare(mark, other.mark) : Long.compare(atMs, other.atMs);
  }

  /** Adds this as the field {@code name}, unless it names no record. */
  void writeTo(ObjectNode json, String name) {
    if (exists()) {
      json.set(name, toJson());
    }
  }

  ArrayNode toJson() {
    return JsonNodeFactory.instance.arrayNode(2).add(atMs).add(mark);
  }
}
