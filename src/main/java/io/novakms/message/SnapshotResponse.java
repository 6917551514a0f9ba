package io.novakms.message;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** All records: the answer to a {@link SnapshotRequest}. */
public record SnapshotResponse(RecordData data) {
  /**
   * Reads an answer.
   *
   * @throws NotAcknowledgedException where it is no snapshot
   */
  public static SnapshotResponse of(JsonNode answer) {
    return new SnapshotResponse(RecordData.ofSnapshot(answer));
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok();
    json.set(SyncJson.DATA, data.json());
    return json;
  }
}
