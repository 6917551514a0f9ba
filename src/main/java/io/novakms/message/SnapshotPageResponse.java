package io.novakms.message;

import io.novakms.model.Wallet;
import io.novakms.quorum.MemoryState;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A page of all records: the answer to a {@link SnapshotPageRequest}.
 *
 * @param nextCursor where the next page begins; empty on the last one
 * @param epoch the epoch of the memory that they are of, where the peer gives it
 * @param memory that memory, as it was before they were read, where the sender reported its own
 */
public record SnapshotPageResponse(
    RecordData data,
    Optional<String> nextCursor,
    Optional<String> epoch,
    Optional<MemoryState> memory) {
  private static final String NEXT_CURSOR = "next_cursor";

  /**
   * Reads the answer of {@code peer}.
   *
   * @throws NotAcknowledgedException where it is no page
   */
  public static SnapshotPageResponse of(JsonNode answer, Wallet peer) {
    RecordData data = RecordData.ofSnapshot(answer);
    JsonNode next = answer.path(NEXT_CURSOR);
    if (!next.isString() && !next.isNull()) {
      throw new NotAcknowledgedException("a page of its snapshot has no cursor for the next page");
    }
    return new SnapshotPageResponse(
        data,
        Optional.ofNullable(next.stringValue(null)),
        Optional.ofNullable(answer.path(SyncJson.EPOCH).stringValue(null)),
        Optional.of(IncarnationViewJson.memory(answer, peer)));
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok().set(SyncJson.DATA, data.json());
    json.put(NEXT_CURSOR, nextCursor.orElse(null));
    epoch.ifPresent(text -> json.put(SyncJson.EPOCH, text));
    memory.ifPresent(state -> IncarnationViewJson.write(json, state));
    return json;
  }
}
