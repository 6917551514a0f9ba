package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks a member for a page of what it keeps for claims ({@code claim_page}), as one that has no
 * memory. Only towards a node that names {@code claims}. {@link ClaimPageResponse} answers it.
 *
 * @param view the incarnation of the sender, and the incarnations that it knows of
 * @param after the last key of the page before; empty at first
 */
public record ClaimPageRequest(IncarnationView view, Optional<RecordKey> after) {
  /** The value of {@code type}. */
  public static final String TYPE = "claim_page";

  private static final String AFTER = "after";

  /**
   * Reads a request.
   *
   * @param caller who sent it, proven
   * @throws KmsException BAD_REQUEST where it is malformed
   */
  public static ClaimPageRequest of(JsonNode body, Wallet caller) {
    Optional<JsonNode> after = body.optional(AFTER).filter(JsonNode::isObject);
    return KmsException.parse(
        () -> new ClaimPageRequest(ClaimRequest.view(body, caller), after.map(RecordKey::of)),
        "the request for claims is malformed");
  }

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode body = IncarnationViewJson.write(SyncJson.request(TYPE), view);
    after.ifPresent(recordKey -> recordKey.writeTo(body.putObject(AFTER)));
    return body;
  }
}
