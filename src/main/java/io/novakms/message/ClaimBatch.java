package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The wire format of several {@link ClaimRequest}s in one message. Each entry has the effect of a
 * request of its own. The response answers the first entries in their order, and the sender repeats
 * the rest. Both messages state their sender's incarnations once, for all entries.
 */
public final class ClaimBatch {
  /** The request type, and the name of the extension. */
  public static final String TYPE = "claim_batch";

  /** Maximum number of entries in a request. */
  public static final int MAX_ENTRIES = 256;

  static final String CLAIMS = "claims";
  static final String RESULTS = "results";

  private ClaimBatch() {}

  /** Returns the request with these {@linkplain ClaimRequest#toEntry entries}. */
  public static ObjectNode request(IncarnationView view, List<ObjectNode> entries) {
    ObjectNode body = IncarnationViewJson.write(SyncJson.request(TYPE), view);
    body.putArray(CLAIMS).addAll(entries);
    return body;
  }

  /**
   * Reads the request of the authenticated {@code caller}.
   *
   * @throws KmsException BAD_REQUEST if it is malformed
   */
  public static List<ClaimRequest> readRequest(JsonNode body, Wallet caller) {
    JsonNode entries = body.path(CLAIMS);
    if (!hasEntries(entries, MAX_ENTRIES)) {
      throw KmsException.badRequest("'claims' must have 1 to " + MAX_ENTRIES + " entries");
    }
    try {
      IncarnationView view = ClaimRequest.view(body, caller);
      return entries.valueStream().map(entry -> ClaimRequest.read(entry, view)).toList();
    } catch (IllegalArgumentException e) {
      throw new KmsException(KmsException.Kind.BAD_REQUEST, "a claim is malformed", e);
    }
  }

  /**
   * Returns the response with these {@linkplain ClaimResponse#toEntry entries}. An empty object
   * stands for a request that failed.
   */
  public static ObjectNode response(IncarnationView view, List<ObjectNode> entries) {
    ObjectNode body = IncarnationViewJson.write(SyncJson.ok(), view);
    body.putArray(RESULTS).addAll(entries);
    return body;
  }

  /**
   * Reads the response of {@code peer} to a request with {@code asked} entries.
   *
   * @return the results of at least the first entry; each is empty if its request failed
   * @throws NotAcknowledgedException if the response is malformed
   */
  public static List<Optional<ClaimResponse>> readResponse(JsonNode body, Wallet peer, int asked) {
    SyncJson.requireOk(body, "its response does not state its promises");
    JsonNode entries = body.path(RESULTS);
    if (!hasEntries(entries, asked)) {
      throw new NotAcknowledgedException("its response to claims has a wrong number of results");
    }
    try {
      IncarnationView view = ClaimRequest.view(body, peer);
      return entries.valueStream().map(entry -> result(entry, view)).toList();
    } catch (IllegalArgumentException e) {
      throw new NotAcknowledgedException("its response to claims is malformed");
    }
  }

  private static Optional<ClaimResponse> result(JsonNode entry, IncarnationView view) {
    return entry.isEmpty() ? Optional.empty() : Optional.of(ClaimResponse.read(entry, view));
  }

  private static boolean hasEntries(JsonNode entries, int max) {
    return entries.isArray() && !entries.isEmpty() && entries.size() <= max;
  }
}
