package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
    Optional<String> attestation,
    Optional<SecretHash> candidate) {
  /** The value of {@code type}. */
  public static final String TYPE = "master_secret_request";

  static final String ECDH_PUBKEY = "ecdh_pubkey";
  static final String ATTESTATION = "attestation";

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

  /** The field of that name in a request or an answer; whoever judges it says what is wrong. */
  static Optional<String> attestation(JsonNode message) {
    return Optional.of(message.path(ATTESTATION))
        .filter(field -> !field.isMissingNode() && !field.isNull())
        .map(JsonNode::asText);
  }

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.request(TYPE, senderWallet).put(ECDH_PUBKEY, ecdhPubkey.hex());
    attestation.ifPresent(document -> json.put(ATTESTATION, document));
    candidate.ifPresent(hash -> json.put(RotationRequest.CANDIDATE, hash.toString()));
    return json;
  }
}
