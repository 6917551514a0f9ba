package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.Wallet;
import io.novakms.quorum.MemoryState;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a member keeps for claims: the answer to a {@link ClaimPageRequest}.
 *
 * @param memory the memory that it is from; it has caught up where it forgot no claim
 * @param claims in the order of their keys
 * @param more whether there are further ones
 * @param sinceMs since when the members have kept their claims without a break
 */
public record ClaimPageResponse(
    MemoryState memory, List<KeyClaim> claims, boolean more, long sinceMs) {
  private static final String CLAIMS = "claims";
  private static final String SINCE = "memory_since_ms";
  private static final String MORE = "more";
  private static final String PROMISED = "promised_ms";
  private static final String RECORD = "record";
  private static final String ACCEPTED = "accepted";

  /**
   * What is kept for one key.
   *
   * @param promisedMs the time of the latest promise
   * @param record the record in the store
   * @param accepted the latest proposal that was accepted
   * @param ids the request ids that claimed the key
   */
  public record KeyClaim(
      RecordKey recordKey,
      long promisedMs,
      Optional<JsonNode> record,
      Optional<ProposalData> accepted,
      KeyIds ids) {}

  /** Takes a copy. */
  public ClaimPageResponse {
    claims = List.copyOf(claims);
  }

  /**
   * Reads the answer of {@code peer}.
   *
   * @throws NotAcknowledgedException where it is none
   */
  public static ClaimPageResponse of(JsonNode answer, Wallet peer) {
    SyncJson.requireOk(answer, "its response does not list its promises");
    return SyncJson.read(
        () ->
            new ClaimPageResponse(
                IncarnationViewJson.memory(answer, peer),
                answer.path(CLAIMS).valueStream().map(ClaimPageResponse::claim).toList(),
                answer.path(MORE).asBoolean(false),
                LenientJson.coerced(answer.path(SINCE))),
        "its claims are malformed");
  }

  private static KeyClaim claim(JsonNode json) {
    return new KeyClaim(
        RecordKey.of(json),
        LenientJson.coerced(json.path(PROMISED)),
        Optional.of(json.path(RECORD)).filter(JsonNode::isObject),
        Optional.of(json.path(ACCEPTED)).filter(JsonNode::isObject).map(ProposalData::of),
        KeyIds.of(json));
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = IncarnationViewJson.write(SyncJson.ok(), memory);
    json.put(MORE, more).put(SINCE, sinceMs);
    for (KeyClaim claim : claims) {
      ObjectNode one = claim.recordKey().writeTo(json.withArrayProperty(CLAIMS).addObject());
      one.put(PROMISED, claim.promisedMs());
      claim.record().ifPresent(record -> one.set(RECORD, record));
      claim.accepted().ifPresent(proposal -> proposal.writeTo(one.putObject(ACCEPTED)));
      claim.ids().writeTo(one);
    }
    return json;
  }
}
