package io.novakms.message;

import io.novakms.crypto.HybridBox;
import io.novakms.crypto.Sealed;
import io.novakms.crypto.SealedSecret;
import io.novakms.handover.HandoverProof;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The master secret, sealed: the answer to a {@link MasterSecretRequest}.
 *
 * @param sealed opens with a key that the request brought
 * @param cluster the hash of the cluster to which a hybrid box is tied, if it is tied
 * @param attestation proves what the giver runs; empty where the request proved nothing
 */
public record MasterSecretResponse(
    Sealed sealed, Optional<String> cluster, Optional<HandoverProof> attestation) {
  static final String SEALED = "sealed";
  private static final String SEALED_HYBRID = "sealed_hybrid";
  private static final String CLUSTER = "cluster";

  /**
   * Reads an answer.
   *
   * @throws IllegalArgumentException unless it has the sealed secret in exactly one form
   */
  public static MasterSecretResponse of(JsonNode answer) {
    boolean isHybrid = answer.hasNonNull(SEALED_HYBRID);
    if (isHybrid && answer.hasNonNull(SEALED)) {
      throw new IllegalArgumentException("a response must have the secret in only one form");
    }
    return new MasterSecretResponse(
        isHybrid
            ? HybridBox.parse(answer.path(SEALED_HYBRID))
            : SealedSecret.parse(answer.path(SEALED)),
        MasterSecretRequest.text(answer, CLUSTER),
        MasterSecretRequest.attestation(answer));
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok();
    json.set(sealed instanceof HybridBox ? SEALED_HYBRID : SEALED, sealed.toJson());
    cluster.ifPresent(hash -> json.put(CLUSTER, hash));
    attestation.ifPresent(proof -> MasterSecretRequest.put(json, proof));
    return json;
  }
}
