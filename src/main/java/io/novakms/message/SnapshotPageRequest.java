package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks for a page of all records ({@code snapshot_page}): only towards a node that names {@code
 * snapshot_page} under {@code node.protocol}. {@link SnapshotPageResponse} answers it.
 *
 * @param cursor empty at first, then {@code next_cursor} of the answer before
 * @param limit how many records at most, 1 or more; empty for as many as the node gives
 * @param view the incarnation of the sender, and the incarnations that it knows of: the answer then
 *     tells the memory that the page is from. A node that does not name {@code lookup} ignores it
 */
public record SnapshotPageRequest(
    Optional<Wallet> senderWallet,
    Optional<String> cursor,
    Optional<Integer> limit,
    Optional<IncarnationView> view) {
  /** The value of {@code type}. */
  public static final String TYPE = "snapshot_page";

  private static final String CURSOR = "cursor";
  private static final String LIMIT = "limit";

  /**
   * Reads a request.
   *
   * @param caller who sent it, proven
   * @throws KmsException BAD_REQUEST where {@code limit} is no whole number, 1 or more
   */
  public static SnapshotPageRequest of(JsonNode body, Wallet caller) {
    return new SnapshotPageRequest(
        SyncJson.sender(body),
        body.hasNonNull(CURSOR) ? Optional.of(body.path(CURSOR).asString("")) : Optional.empty(),
        limit(body.path(LIMIT)),
        IncarnationViewJson.read(body, caller));
  }

  private static Optional<Integer> limit(JsonNode limit) {
    if (limit.isMissingNode() || limit.isNull()) {
      return Optional.empty();
    }
    if (!SyncJson.isWhole(limit, 1, Integer.MAX_VALUE)) {
      throw KmsException.badRequest("'limit' has to be a whole number, 1 or more");
    }
    return Optional.of(limit.intValue(0));
  }

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode body = SyncJson.request(TYPE, senderWallet);
    body.put(CURSOR, cursor.orElse(null));
    limit.ifPresent(records -> body.put(LIMIT, records));
    view.ifPresent(statement -> IncarnationViewJson.write(body, statement));
    return body;
  }
}
