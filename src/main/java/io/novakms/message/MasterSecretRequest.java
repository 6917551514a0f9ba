package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.handover.HandoverProof;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.util.Optional;

/**
 * Asks for the master secret ({@code master_secret_request}): the one request that needs no {@code
 * x-sync-signature}. {@link MasterSecretResponse} answers it.
 *
 * @param ecdhPubkey a key that was made for this one request
 * @param attestation proves what the sender runs; empty where it can't, or the giver does not ask
 * @param candidate the hash of a rotation's candidate, to ask for that instead of the current
 *     secret
 */
public record MasterSecretRequest(
    Optional<Wallet> senderWallet,
    TeePublicKey ecdhPubkey,
    Optional<HandoverProof> attestation,
    Optional<SecretHash> candidate) {
  /** The value of {@code type}. */
  public static final String TYPE = "master_secret_request";

  static final String ECDH_PUBKEY = "ecdh_pubkey";
  private static final String ATTESTATION = "attestation";
  private static final String KEY_SIGNATURE = "key_signature";

  /**
   * Reads a request.
   *
   * @throws KmsException BAD_REQUEST where {@code ecdh_pubkey} is no P-384 public key
   */
  public static MasterSecretRequest of(JsonNode body) {
    String hex = SyncJson.text(body, ECDH_PUBKEY);
    try {
      return new MasterSecretRequest(
          SyncJson.sender(body),
          TeePublicKey.parse(hex),
          attestation(body),
          RotationRequest.candidate(body));
    } catch (IllegalArgumentException e) {
      throw new KmsException(Kind.BAD_REQUEST, "'ecdh_pubkey' is not a P-384 public key");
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

  private static Optional<String> text(JsonNode message, String name) {
    return message.hasNonNull(name) ? Optional.of(message.get(name).asText()) : Optional.empty();
  }

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.request(TYPE, senderWallet).put(ECDH_PUBKEY, ecdhPubkey.hex());
    attestation.ifPresent(proof -> put(json, proof));
    candidate.ifPresent(hash -> json.put(RotationRequest.CANDIDATE, hash.toString()));
    return json;
  }
}
