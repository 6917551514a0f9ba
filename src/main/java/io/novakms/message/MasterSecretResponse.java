package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.SealedSecret;
import io.novakms.handover.HandoverProof;
import java.util.Optional;

/**
 * The master secret, sealed: the answer to a {@link MasterSecretRequest}.
 *
 * @param sealed opens with the key that the request brought
 * @param attestation proves what the giver runs; empty where the request proved nothing
 */
public record MasterSecretResponse(SealedSecret sealed, Optional<HandoverProof> attestation) {
  static final String SEALED = "sealed";

  /**
   * Reads an answer.
   *
   * @throws IllegalArgumentException where it has no sealed secret
   */
  public static MasterSecretResponse of(JsonNode answer) {
    return new MasterSecretResponse(
        SealedSecret.parse(answer.path(SEALED)), MasterSecretRequest.attestation(answer));
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok();
    json.set(SEALED, sealed.toJson());
    attestation.ifPresent(proof -> MasterSecretRequest.put(json, proof));
    return json;
  }
}
