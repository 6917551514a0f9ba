package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.SecretHash;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A member's state after a {@link RotationRequest}.
 *
 * @param custodians the digest of its custodians and their threshold; empty text if it has none
 * @param candidate the hash of the candidate that it holds and has not cancelled
 * @param state the state of that candidate
 * @param refusal why it did not do what was asked; empty if it did
 * @param missingBytes the disk space that it lacks for rewriting its journal. If this is not 0,
 *     {@code refusal} is {@code NOT_STORED}
 * @param hybrid empty if the member does not support hybrid sealing
 */
public record RotationResponse(
    String custodians,
    Optional<SecretHash> candidate,
    Optional<CandidateState> state,
    Optional<RotationRefusal> refusal,
    long missingBytes,
    Optional<HybridStanding> hybrid) {
  private static final String CUSTODIANS = "custodians";
  private static final String STATE = "state";
  private static final String REFUSED = "refused";
  private static final String MISSING_BYTES = "missing_bytes";
  private static final double MIB = 1 << 20;

  /**
   * Reads a response.
   *
   * @throws RuntimeException if it is malformed, or names an unknown state or refusal
   */
  public static RotationResponse of(JsonNode answer) {
    SyncJson.requireOk(answer, "the member did not answer the rotation request");
    return new RotationResponse(
        SyncJson.text(answer, CUSTODIANS),
        RotationRequest.candidate(answer),
        constant(answer, STATE).map(CandidateState::valueOf),
        constant(answer, REFUSED).map(RotationRefusal::valueOf),
        LenientJson.coerced(answer.path(MISSING_BYTES)),
        HybridStanding.in(answer));
  }

  /** Returns this response with {@code why} as its refusal, unless it has one. */
  public RotationResponse refusing(RotationRefusal why) {
    return new RotationResponse(
        custodians, candidate, state, refusal.or(() -> Optional.of(why)), missingBytes, hybrid);
  }

  /** Returns why the member refused, as the rest of a sentence that starts with its name. */
  public Optional<String> advice() {
    if (missingBytes > 0) {
      return Optional.of(
          "lacks "
              + (long) Math.ceil(missingBytes / MIB)
              + " MiB in KMS_DATA_DIR for the second copy of its journal: free that much space");
    }
    return refusal.map(RotationRefusal::advice);
  }

  private static Optional<String> constant(JsonNode answer, String field) {
    return answer.optional(field).map(word -> word.asString("").toUpperCase(Locale.ROOT));
  }

  /** Returns the response as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok().put(CUSTODIANS, custodians);
    candidate.ifPresent(hash -> json.put(RotationRequest.CANDIDATE, hash.toString()));
    state.ifPresent(known -> json.put(STATE, known.word()));
    refusal.ifPresent(why -> json.put(REFUSED, why.name().toLowerCase(Locale.ROOT)));
    hybrid.ifPresent(standing -> standing.addTo(json));
    return missingBytes > 0 ? json.put(MISSING_BYTES, missingBytes) : json;
  }
}
