package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records that changed ({@code delta}).
 *
 * @param tellEpoch whether the answer is to tell the epoch of the memory that holds the records:
 *     only towards a node that names {@code delta_epoch} under {@code node.protocol}
 * @param view the incarnation of the sender, and the incarnations that it knows of: only towards a
 *     node that names {@code lives} there; the answer then tells those of that node
 */
public record DeltaRequest(
    Optional<Wallet> senderWallet,
    RecordData data,
    boolean tellEpoch,
    Optional<IncarnationView> view) {
  /** The value of {@code type}. */
  public static final String TYPE = "delta";

  /** The field by which a sender asks for more than the counts; native nodes never send it. */
  public static final String TELL_EPOCH = "tell_epoch";

  /**
   * Reads a request.
   *
   * @param caller who sent it, proven
   * @throws KmsException BAD_REQUEST where {@code data} is no object of arrays
   */
  public static DeltaRequest of(JsonNode body, Wallet caller) {
    return new DeltaRequest(
        SyncJson.sender(body),
        new RecordData(body.path(SyncJson.DATA)),
        body.path(TELL_EPOCH).asBoolean(false),
        IncarnationViewJson.read(body, caller));
  }

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode body =
        SyncJson.putIfSet(SyncJson.request(TYPE, senderWallet), TELL_EPOCH, tellEpoch);
    view.ifPresent(statement -> IncarnationViewJson.write(body, statement));
    return body.set(SyncJson.DATA, data.json());
  }
}
