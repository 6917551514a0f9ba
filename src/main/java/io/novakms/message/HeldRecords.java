package io.novakms.message;

import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A member's summary of its store, which it adds to an {@link OutageReport} if the request asks for
 * it. It lets a node check a backup during an outage of the chain, when members exchange no
 * records.
 *
 * @param digest equal at two members if they hold the same records, apart from markers and notes of
 *     use
 * @param isCaughtUp whether the member has caught up, and has stored every proposal that it
 *     accepted
 */
public record HeldRecords(String digest, boolean isCaughtUp) {
  private static final String WANTED = "with_records";
  private static final String DIGEST = "records_digest";
  private static final String CAUGHT_UP = "records_complete";

  /** Makes the request {@code outage} ask for the summary. */
  public static ObjectNode askIn(ObjectNode request) {
    return request.put(WANTED, true);
  }

  /** Returns whether {@code request} asks for the summary. */
  public static boolean isAskedIn(JsonNode request) {
    return request.path(WANTED).booleanValue(false);
  }

  /** Returns the summary in {@code response}, if there is one. */
  public static Optional<HeldRecords> of(JsonNode response) {
    return Optional.ofNullable(response.path(DIGEST).stringValue(null))
        .map(digest -> new HeldRecords(digest, response.path(CAUGHT_UP).booleanValue(false)));
  }

  /** Adds the summary to {@code response}. */
  public ObjectNode writeTo(ObjectNode response) {
    return response.put(DIGEST, digest).put(CAUGHT_UP, isCaughtUp);
  }
}
