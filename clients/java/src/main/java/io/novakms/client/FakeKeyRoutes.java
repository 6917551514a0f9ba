package io.novakms.client;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The fake's derive, public-key and sign routes. */
final class FakeKeyRoutes {
  private static final int MAX_PATH_BYTES = 4096;
  private static final int MU_BYTES = 64;
  private static final BigInteger CHAIN_ID = BigInteger.valueOf(31337);
  private static final String KMS_REGISTRY = "0x" + "0".repeat(40);

  private final FakeKeys latest;
  private final FakeKeys keys;

  /** Creates the routes for one request, which selects a generation up to {@code latest}. */
  FakeKeyRoutes(FakeKeys latest, Fields request) {
    int generation = request.json().path("generation").asInt(0);
    if (generation > latest.generation()) {
      throw new NovaKmsException.Refused(
          "the fake says 400 unknown_generation: 'generation' must be at most "
              + latest.generation(),
          NodeException.proven(400, Json.object().put("code", Generations.UNKNOWN), Duration.ZERO));
    }
    this.latest = latest;
    this.keys = latest.inGeneration(generation);
  }

  JsonNode derive(Fields request, PolicyCheck check) {
    Fields path = request.get("path");
    Fields context = request.get("context");
    int length = request.json().path("length").asInt(0);
    path.require(
        path.utf8().length >= 1 && path.utf8().length <= MAX_PATH_BYTES,
        "must have 1 to 4096 bytes of UTF-8");
    path.require(
        !path.text().equals("data_key") && !path.text().startsWith("data_key:"), "is reserved");
    String suffix = context.isPresent() && !context.text().isEmpty() ? ":" + context.text() : "";
    context.require(
        suffix.isEmpty() || context.utf8().length <= MAX_PATH_BYTES,
        "must have at most 4096 bytes");
    request.get("length").require(length >= 1 && length <= 1024, "must be from 1 to 1024");
    Optional<Policy> policy = policy(request, false);
    policy.ifPresent(check::requireCaller);
    byte[] key = keys.derive(path.text() + suffix, length, policy);
    return response(policy)
        .put("path", path.text())
        .put("key", Base64.getEncoder().encodeToString(key));
  }

  JsonNode publicKey(Fields request) {
    String name = FakeStore.key(request);
    Algorithm algorithm = Algorithm.of(request.get("algorithm"));
    Optional<Policy> policy = policy(request, algorithm == Algorithm.SECP256K1);
    PublicKey key = keys.signingKey(algorithm, name, policy).publicKey();
    ObjectNode response = response(policy).put("key", name).put("algorithm", algorithm.wireName());
    response.put("public_key", key.hex());
    key.address().ifPresent(address -> response.put("address", address));
    policy.ifPresent(rules -> response.set("policy", rules.json()));
    if (request.json().path("proof").asBoolean(false)) {
      VerifiedKey stated =
          new VerifiedKey(
              keys.appId(), name, key, policy.map(Policy::hash), policy, keys.generation());
      byte[] digest = new KeyStatement(stated, CHAIN_ID, KMS_REGISTRY).digest();
      response
          .putObject("proof")
          .put("chain_id", CHAIN_ID)
          .put("kms_registry", KMS_REGISTRY)
          .put("signer", latest.clusterKey().publicKey().address().orElseThrow())
          .put("signature", Hex.prefixed(latest.clusterKey().sign(digest)));
    }
    return response;
  }

  JsonNode sign(Fields request, PolicyCheck check) {
    String name = FakeStore.key(request);
    Algorithm algorithm = Algorithm.of(request.get("algorithm"));
    Optional<Policy> policy = policy(request, algorithm == Algorithm.SECP256K1);
    FakeKeys.SigningKey key = keys.signingKey(algorithm, name, policy);
    Input input = input(request, algorithm, key, check);
    policy.ifPresent(check::requireCaller);
    policy.ifPresent(rules -> PolicyCheck.requireRule(rules, input.mismatch()));
    byte[] signature = key.sign(input.bytes());
    ObjectNode response = response(policy).put("key", name);
    response.put("signature", Hex.prefixed(signature));
    if (algorithm.isMlDsa() ? request.json().has("digest") : algorithm != Algorithm.ED25519) {
      response.put("digest", Hex.encode(input.bytes()));
    }
    input
        .transaction()
        .map(transaction -> transaction.signed(signature))
        .ifPresent(
            raw ->
                response
                    .put("raw_transaction", Hex.prefixed(raw))
                    .put("transaction_hash", Hex.prefixed(Wallets.keccak256(raw))));
    return response;
  }

  /** What is signed, and for each rule of a policy the field by which it does not match. */
  private record Input(
      byte[] bytes,
      Function<Fields, Optional<String>> mismatch,
      Optional<FakeTransaction> transaction) {
    Input(byte[] bytes, Function<Fields, Optional<String>> mismatch) {
      this(bytes, mismatch, Optional.empty());
    }
  }

  private static Input input(
      Fields request, Algorithm algorithm, FakeKeys.SigningKey key, PolicyCheck check) {
    JsonNode json = request.json();
    if (json.has("message") || json.has("message_base64")) {
      byte[] message =
          json.has("message")
              ? request.get("message").utf8()
              : Base64.getDecoder().decode(request.get("message_base64").text());
      byte[] bytes =
          switch (algorithm) {
            case SECP256K1 -> Wallets.hash(message);
            case P256, P384, ML_DSA_65, ML_DSA_87 ->
                FakeKeys.digest(KeyFormats.messageHash(key.publicKey()), message);
            case ED25519 -> message;
          };
      return new Input(bytes, rule -> PolicyCheck.mismatch(rule, message));
    }
    if (json.has("digest")) {
      byte[] digest = Hex.decode(request.get("digest").text());
      int length = algorithm.isMlDsa() ? MU_BYTES : KeyFormats.coordinateBytes(algorithm);
      request.get("digest").require(algorithm != Algorithm.ED25519, "can't be signed by ed25519");
      request.get("digest").require(digest.length == length, "must have " + length + " bytes");
      return new Input(digest, rule -> Optional.of("a digest never matches"));
    }
    request.get("algorithm").require(algorithm == Algorithm.SECP256K1, "must be secp256k1");
    if (json.has("typed_data")) {
      TypedData data = new TypedData(request.get("typed_data"));
      return new Input(data.digest(), rule -> check.mismatch(rule, data));
    }
    if (json.has("authorization")) {
      return new Input(
          FakeTransaction.authorizationDigest(request.get("authorization")),
          rule -> Optional.of("an authorization never matches"));
    }
    FakeTransaction transaction =
        new FakeTransaction(request.get("transaction"), key.publicKey().address().orElseThrow());
    return new Input(
        transaction.digest(), rule -> check.mismatch(rule, transaction), Optional.of(transaction));
  }

  private static Optional<Policy> policy(Fields request, boolean mayHaveRules) {
    Fields given = request.get("policy");
    given
        .get("allow")
        .require(mayHaveRules || !given.json().has("allow"), "needs a secp256k1 signing key");
    return given.isPresent() ? Optional.of(new Policy(given.json())) : Optional.empty();
  }

  private ObjectNode response(Optional<Policy> policy) {
    ObjectNode response = Json.object().put("app_id", keys.appId());
    response.put("generation", keys.generation()).put("latest_generation", latest.generation());
    policy.ifPresent(rules -> response.put("policy_hash", rules.hash()));
    return response;
  }
}
