package io.novakms.message;

import io.novakms.model.Wallet;
import io.novakms.quorum.MemoryState;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a member holds: the answer to a {@link LookupRequest}.
 *
 * @param memory the memory that was looked into, as it was before
 * @param whole of how many of the keys this is the answer, from the first on; the rest is asked for
 *     again
 * @param data the record of each of those keys that has one, tombstones and expired ones, too
 */
public record LookupResponse(MemoryState memory, int whole, RecordData data) {
  static final String CLAIMED = "claimed";
  private static final String WHOLE = "whole";

  /**
   * Has {@code answer} say that a proposal for one of the keys waits here: what is in the store
   * does not tell then, so this node does not count as caught up.
   */
  public static void claim(ObjectNode answer) {
    answer.put(IncarnationViewJson.CAUGHT_UP, false).put(CLAIMED, true);
  }

  /** Whether {@code answer} says so. */
  public static boolean isClaimed(JsonNode answer) {
    return answer.path(CLAIMED).asBoolean(false);
  }

  /**
   * Reads the answer of {@code peer} to {@code request}.
   *
   * @throws NotAcknowledgedException where it is none
   */
  public static LookupResponse of(JsonNode answer, LookupRequest request, Wallet peer) {
    SyncJson.requireOk(answer, "its response is not the result of a lookup");
    return SyncJson.read(
        () ->
            new LookupResponse(
                IncarnationViewJson.memory(answer, peer),
                RepairRequest.number(answer.path(WHOLE), request.keys().size() + 1),
                new RecordData(answer.path(SyncJson.DATA))),
        "its answer to a lookup is malformed");
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = IncarnationViewJson.write(SyncJson.ok(), memory);
    return json.put(WHOLE, whole).set(SyncJson.DATA, data.json());
  }
}
