package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Roster;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A node's progress in a membership change. Both the request of type {@value #TYPE} and its
 * response are such a report.
 *
 * @param log the memberships that the node knows
 * @param memory the incarnation of its process; caught up if it lacks neither records nor claims
 * @param preparedFor the membership for which it holds the state of all former ones
 */
public record MembershipReport(
    MembershipLog log, MemoryState memory, Optional<Roster> preparedFor) {
  /** The type of the request. */
  public static final String TYPE = "membership";

  private static final String PREPARED_FOR = "prepared_for";

  /**
   * Reads the request of {@code sender}.
   *
   * @throws KmsException BAD_REQUEST if it is malformed
   */
  public static MembershipReport ofRequest(JsonNode request, Wallet sender) {
    return KmsException.parse(() -> read(request, sender), "the membership report is malformed");
  }

  /**
   * Reads the response of {@code sender}.
   *
   * @throws NotAcknowledgedException if it is malformed
   */
  public static MembershipReport ofResponse(JsonNode response, Wallet sender) {
    SyncJson.requireOk(response, "its response is not a membership report");
    return SyncJson.read(() -> read(response, sender), "its membership report is malformed");
  }

  private static MembershipReport read(JsonNode json, Wallet sender) {
    MemoryState memory = IncarnationViewJson.memory(json, sender);
    Optional<MembershipLog> log = MembershipJson.log(json);
    if (log.isEmpty() || memory.view().incarnation() == 0) {
      throw new IllegalArgumentException("a report must have memberships and an incarnation");
    }
    return new MembershipReport(
        log.get(), memory, json.optional(PREPARED_FOR).map(MembershipJson::roster));
  }

  /** Returns this report as the body of a request. */
  public ObjectNode toRequest() {
    return writeTo(SyncJson.request(TYPE, Optional.of(memory.view().member())));
  }

  /** Returns this report as the body of a response. */
  public ObjectNode toResponse() {
    return writeTo(SyncJson.ok());
  }

  private ObjectNode writeTo(ObjectNode json) {
    MembershipJson.write(json, log);
    IncarnationViewJson.write(json, memory);
    preparedFor.ifPresent(roster -> json.set(PREPARED_FOR, MembershipJson.json(roster)));
    return json;
  }
}
