package io.novakms.message;

import io.novakms.model.Wallet;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Asks for all records at once ({@code snapshot_request}); {@link SnapshotResponse} answers it. */
public record SnapshotRequest(Optional<Wallet> senderWallet) {
  /** The value of {@code type}. */
  public static final String TYPE = "snapshot_request";

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    return SyncJson.request(TYPE, senderWallet);
  }
}
