package io.novakms.client;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * The EIP-712 {@code AppKey} statement of a key proof.
 *
 * @param kmsRegistry the address of the cluster's {@code KMSRegistry}, in lower case
 */
record KeyStatement(VerifiedKey key, BigInteger chainId, String kmsRegistry) {
  private static final String NO_POLICY = "0x" + "0".repeat(64);
  private static final String TYPES =
      """
      {"AppKey": [{"name": "appId", "type": "uint256"}, {"name": "name", "type": "string"},
        {"name": "algorithm", "type": "string"}, {"name": "publicKey", "type": "bytes"},
        {"name": "policyHash", "type": "bytes32"}, {"name": "generation", "type": "uint32"}]}
      """;

  /**
   * Reads the statement of {@code proof}, and checks the unsigned fields against the signed ones.
   *
   * @throws IllegalArgumentException if a field is invalid or contradicts another
   */
  static KeyStatement of(Fields proof) {
    for (String optional : List.of("generation", "address", "policy_hash", "policy")) {
      proof.get(optional).require(!proof.get(optional).json().isNull(), "must not be null");
    }
    Optional<String> hash =
        Optional.of(proof.get("policy_hash"))
            .filter(Fields::isPresent)
            .map(field -> Hex.prefixed(field.bytes(32)))
            .filter(hex -> !hex.equals(NO_POLICY));
    Optional<Policy> policy =
        Optional.of(proof.get("policy")).filter(Fields::isPresent).map(p -> new Policy(p.json()));
    proof
        .get("policy")
        .require(
            policy.isEmpty() || policy.map(Policy::hash).equals(hash),
            "must hash to 'policy_hash'");
    Fields generation = proof.get("generation");
    VerifiedKey key =
        new VerifiedKey(
            proof.get("app_id").unsigned(256),
            proof.get("key").text(),
            publicKey(proof),
            hash,
            policy,
            generation.isPresent() ? generation.unsigned(6).intValue() : 0);
    return new KeyStatement(
        key,
        proof.get("proof").get("chain_id").unsigned(256),
        proof.get("proof").get("kms_registry").address());
  }

  private static PublicKey publicKey(Fields proof) {
    Algorithm algorithm = Algorithm.of(proof.get("algorithm"));
    byte[] point = Hex.decode(proof.get("public_key").text());
    Optional<String> address =
        algorithm == Algorithm.SECP256K1 && point.length == 65
            ? Optional.of(Wallets.addressOfPoint(Arrays.copyOfRange(point, 1, point.length)))
            : Optional.empty();
    Fields claimed = proof.get("address");
    claimed.require(
        !claimed.isPresent() || address.equals(Optional.of(claimed.address())),
        "must be the address of 'public_key'");
    return new PublicKey(algorithm, Hex.encode(point), address);
  }

  /** Returns the hash that the cluster key signs. */
  byte[] digest() {
    ObjectNode data = Json.object().put("primaryType", "AppKey").set("types", Json.object(TYPES));
    data.putObject("domain")
        .put("name", "Nova KMS")
        .put("version", "1")
        .put("chainId", chainId)
        .put("verifyingContract", kmsRegistry);
    data.putObject("message")
        .put("appId", key.appId())
        .put("name", key.name())
        .put("algorithm", key.publicKey().algorithm().wireName())
        .put("publicKey", "0x" + key.publicKey().hex())
        .put("policyHash", key.policyHash().orElse(NO_POLICY))
        .put("generation", key.generation());
    return new TypedData(new Fields("proof", data)).digest();
  }
}
