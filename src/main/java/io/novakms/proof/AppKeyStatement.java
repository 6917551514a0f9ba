package io.novakms.proof;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.model.PolicyHash;
import io.novakms.model.Wallet;
import io.novakms.signing.TypedData;
import java.math.BigInteger;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The statement that the cluster key signs to prove that a public key belongs to an app.
 *
 * @param name the name under which the app uses the key
 * @param publicKey the key in hex, without {@code 0x}
 * @param policyHash empty if the key has no policy
 * @param generation the generation of the master secret from which the key is derived
 */
public record AppKeyStatement(
    AppId app,
    String name,
    SigningAlgorithm algorithm,
    String publicKey,
    Optional<PolicyHash> policyHash,
    long generation) {
  /** The hash that is signed for a key without a policy. */
  public static final PolicyHash NO_POLICY = new PolicyHash("0".repeat(64));

  private static final JsonNode TYPES =
      StrictJson.value(
          """
          {"AppKey": [
            {"name": "appId", "type": "uint256"},
            {"name": "name", "type": "string"},
            {"name": "algorithm", "type": "string"},
            {"name": "publicKey", "type": "bytes"},
            {"name": "policyHash", "type": "bytes32"},
            {"name": "generation", "type": "uint32"}]}
          """);

  /** Returns the EIP-712 digest for the cluster whose {@code KMSRegistry} is given. */
  public byte[] digest(BigInteger chainId, Wallet kmsRegistry) {
    ObjectNode data = JsonNodeFactory.instance.objectNode().put("primaryType", "AppKey");
    data.set("types", TYPES);
    data.putObject("domain")
        .put("name", "Nova KMS")
        .put("version", "1")
        .put("chainId", chainId.toString())
        .put("verifyingContract", kmsRegistry.address());
    data.putObject("message")
        .put("appId", app.toString())
        .put("name", name)
        .put("algorithm", algorithm.word())
        .put("publicKey", "0x" + publicKey)
        .put("policyHash", policyHash.orElse(NO_POLICY).toString())
        .put("generation", generation);
    return TypedData.parse(data).input();
  }
}
