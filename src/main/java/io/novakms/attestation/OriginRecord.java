package io.novakms.attestation;

import io.novakms.crypto.Eip191;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.WalletSignature;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.Measurement;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The public evidence of which enclave image generated one generation of a master secret (protocol,
 * section 14). The document ties a wallet to the image, and that wallet has signed the statement.
 * It stays verifiable after the enclave has ended, because certificates are checked at the
 * document's own time.
 *
 * @param signature the EIP-191 signature of the statement
 * @param document the attestation document, in Base64
 */
public record OriginRecord(OriginStatement statement, String signature, String document) {
  /** The field of other messages that has a list of records. */
  private static final String LIST = "origin_records";

  /** Checks the form of the signature and of the document. */
  public OriginRecord {
    signature = Hex.encodePrefixed(Hex.decode(signature, WalletSignature.BYTES));
    if (Base64.getDecoder().decode(document).length > AttestationVerifier.MAX_BYTES) {
      throw new IllegalArgumentException("the attestation document is too long");
    }
  }

  /** Reads a record without verifying it. Returns empty if it is malformed. */
  public static Optional<OriginRecord> parse(JsonNode json) {
    JsonNode previous = json.path("previous_hash");
    if (!json.path("chain_id").isIntegralNumber() || !json.path("generation").isInt()) {
      return Optional.empty();
    }
    try {
      OriginStatement statement =
          new OriginStatement(
              json.get("chain_id").bigIntegerValue(BigInteger.ZERO),
              Wallet.parse(json.path("kms_registry").asString("")),
              new SecretHash(json.path("master_secret_hash").asString("")),
              json.get("generation").intValue(0),
              Optional.ofNullable(previous.stringValue(null)).map(SecretHash::new));
      return Optional.of(
          new OriginRecord(
              statement,
              json.path("signature").asString(""),
              json.path("attestation").asString("")));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the well-formed records that {@code message} carries, at most one for each possible
   * generation.
   */
  public static List<OriginRecord> listIn(JsonNode message) {
    return message
        .path(LIST)
        .valueStream()
        .limit(MasterSecret.MAX_GENERATION + 1)
        .flatMap(json -> parse(json).stream())
        .toList();
  }

  /** Adds {@code records} to {@code message} if there are any, and returns the message. */
  public static ObjectNode addTo(ObjectNode message, List<OriginRecord> records) {
    records.forEach(origin -> message.withArrayProperty(LIST).add(origin.toJson()));
    return message;
  }

  /** Returns the hash of the secret that the record is about. */
  public SecretHash hash() {
    return statement.hash();
  }

  /**
   * Returns the image that generated the secret. Anyone with an enclave can write a valid record
   * for any hash, so the caller must compare the image with those that it trusts.
   *
   * @throws AttestationException if the document is invalid, or its wallet did not sign the
   *     statement
   */
  public Measurement verify(AttestationVerifier verifier, Eip191 signatures)
      throws AttestationException {
    Attestation proven = verifier.verify(Base64.getDecoder().decode(document));
    Wallet signer;
    try {
      signer = signatures.recover(statement.text(), signature);
    } catch (KmsException e) {
      throw new AttestationException("the signature of the origin record is malformed", e);
    }
    if (!proven.wallet().equals(Optional.of(signer))) {
      throw new AttestationException("the attested wallet did not sign the origin record");
    }
    return proven.measurement();
  }

  /** Returns the JSON form. */
  public ObjectNode toJson() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("chain_id", statement.chainId())
        .put("kms_registry", statement.kmsRegistry().address())
        .put("master_secret_hash", statement.hash().toString())
        .put("generation", statement.generation())
        .put("previous_hash", statement.previous().map(SecretHash::toString).orElse(null))
        .put("signature", signature)
        .put("attestation", document);
  }
}
