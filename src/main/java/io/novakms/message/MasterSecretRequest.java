package io.novakms.message;

import io.novakms.handover.HandoverProof;
import io.novakms.handover.HybridOffer;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks for the master secret ({@code master_secret_request}): the one request that needs no {@code
 * x-sync-signature}. {@link MasterSecretResponse} answers it.
 *
 * @param ecdhPubkey a key that was made for this one request
 * @param hybrid a hybrid key that was made for it too; nodes before 1.11.0 send none
 * @param attestation proves what the sender runs; empty where it can't, or the giver does not ask
 * @param candidate the hash of a rotation's candidate, to ask for that instead of the current
 *     secret
 */
public record MasterSecretRequest(
    Optional<Wallet> senderWallet,
    TeePublicKey ecdhPubkey,
    Optional<HybridOffer> hybrid,
    Optional<HandoverProof> attestation,
    Optional<SecretHash> candidate) {
  /** The value of {@code type}. */
  public static final String TYPE = "master_secret_request";

  static final String ECDH_PUBKEY = "ecdh_pubkey";
  private static final String HYBRID_PUBKEY = "hybrid_pubkey";
  private static final String HYBRID_SIGNATURE = "hybrid_signature";
  private static final String ATTESTATION = "attestation";
  private static final String KEY_SIGNATURE = "key_signature";

  /**
   * Reads a request.
   *
   * @throws KmsException BAD_REQUEST where {@code ecdh_pubkey} is no P-384 public key, or the
   *     hybrid key is malformed or lacks its signature
   */
  public static MasterSecretRequest of(JsonNode body) {
    String hex = SyncJson.text(body, ECDH_PUBKEY);
    try {
      return new MasterSecretRequest(
          SyncJson.sender(body),
          TeePublicKey.parse(hex),
          hybrid(body),
          attestation(body),
          RotationRequest.candidate(body));
    } catch (IllegalArgumentException e) {
      throw KmsException.badRequest("'ecdh_pubkey' is not a P-384 public key");
    }
  }

  private static Optional<HybridOffer> hybrid(JsonNode body) {
    if (!body.hasNonNull(HYBRID_PUBKEY) && !body.hasNonNull(HYBRID_SIGNATURE)) {
      return Optional.empty();
    }
    try {
      HybridPublicKey key = HybridPublicKey.parse(SyncJson.text(body, HYBRID_PUBKEY));
      return Optional.of(new HybridOffer(key, SyncJson.text(body, HYBRID_SIGNATURE)));
    } catch (IllegalArgumentException e) {
      throw KmsException.badRequest(
          "'hybrid_pubkey' is not an MLKEM1024-P384 public key in Base64url");
    }
  }

  /** Reads the proof in a request or a response, without judging its form. */
  static Optional<HandoverProof> attestation(JsonNode message) {
    return text(message, ATTESTATION)
        .map(document -> new HandoverProof(document, text(message, KEY_SIGNATURE)));
  }

  /** Adds {@code proof} to a request or a response. */
  static void put(ObjectNode message, HandoverProof proof) {
    message.put(ATTESTATION, proof.document());
    proof.keySignature().ifPresent(signature -> message.put(KEY_SIGNATURE, signature));
  }

  static Optional<String> text(JsonNode message, String name) {
    return message.hasNonNull(name)
        ? Optional.of(message.get(name).asString(""))
        : Optional.empty();
  }

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.request(TYPE, senderWallet).put(ECDH_PUBKEY, ecdhPubkey.hex());
    hybrid.ifPresent(
        offer ->
            json.put(HYBRID_PUBKEY, offer.key().toString())
                .put(HYBRID_SIGNATURE, offer.signature()));
    attestation.ifPresent(proof -> put(json, proof));
    candidate.ifPresent(hash -> json.put(RotationRequest.CANDIDATE, hash.toString()));
    return json;
  }
}
