package io.novakms.message;

import io.novakms.model.Wallet;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks for all records at once ({@code snapshot_request}). {@link RecordData#ofSnapshot} reads the
 * response.
 */
public record SnapshotRequest(Optional<Wallet> senderWallet) {
  /** The value of {@code type}. */
  public static final String TYPE = "snapshot_request";

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    return SyncJson.request(TYPE, senderWallet);
  }

  /** Returns the response with all records. */
  public static ObjectNode response(RecordData data) {
    return SyncJson.ok().set(SyncJson.DATA, data.json());
  }
}
