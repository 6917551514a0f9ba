package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.SecretHash;
import java.util.Locale;
import java.util.Optional;

/**
 * A member's state after a {@link RotationRequest}.
 *
 * @param custodians the digest of its custodians and their threshold; empty text if it has none
 * @param candidate the hash of the candidate that it holds and has not cancelled
 * @param state the state of that candidate
 * @param refusal why it did not do what was asked; empty if it did
 */
public record RotationResponse(
    String custodians,
    Optional<SecretHash> candidate,
    Optional<CandidateState> state,
    Optional<RotationRefusal> refusal) {
  private static final String CUSTODIANS = "custodians";
  private static final String STATE = "state";
  private static final String REFUSED = "refused";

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
        constant(answer, REFUSED).map(RotationRefusal::valueOf));
  }

  private static Optional<String> constant(JsonNode answer, String field) {
    return Optional.ofNullable(answer.get(field))
        .map(word -> word.asText().toUpperCase(Locale.ROOT));
  }

  /** Returns the response as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok().put(CUSTODIANS, custodians);
    candidate.ifPresent(hash -> json.put(RotationRequest.CANDIDATE, hash.toString()));
    state.ifPresent(known -> json.put(STATE, known.word()));
    refusal.ifPresent(why -> json.put(REFUSED, why.name().toLowerCase(Locale.ROOT)));
    return json;
  }
}
