package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.policy.PolicyVectors.AGENTS;
import static io.novakms.policy.PolicyVectors.BOUNDED;
import static io.novakms.policy.PolicyVectors.CASES;
import static io.novakms.policy.PolicyVectors.RELEASED;
import static io.novakms.policy.PolicyVectors.SPECIFIED;
import static io.novakms.policy.PolicyVectors.cases;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.SIGN;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AppVersion;
import io.novakms.model.Hex;
import io.novakms.policy.PolicyVectors;
import io.novakms.registry.AppCaller;
import io.novakms.testing.AuditLines;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Keys with policies, through the routes of apps. */
class PolicyRouteTest extends ServedApp {
  private static final long NOW = 1_767_225_600;
  private static final JsonNode GREETINGS =
      StrictJson.value("{\"policy\": 1, \"allow\": [{\"message\": {\"prefix\": \"hello\"}}]}");
  private static final JsonNode TIME_LOCK =
      StrictJson.value("{\"policy\": 1, \"callers\": {\"min_version_age_seconds\": 100}}");

  @AutoClose private final AuditLines log = new AuditLines();

  static Stream<Named<JsonNode>> evaluations() {
    return cases(CASES, "evaluations");
  }

  @Test
  void keysAreThoseOfTheSpecificationAndOfTheRelease() {
    restartAsIn(RELEASED);

    for (JsonNode vector : SPECIFIED.get("policies")) {
      assertKeysOf(vector);
    }
    for (JsonNode vector : RELEASED.get("policies")) {
      assertKeysOf(vector);
    }
  }

  @Test
  void keysWithNestedConstraintsAreThoseOfTheSpecification() {
    restartAsIn(AGENTS);

    for (JsonNode vector :
        Stream.concat(cases(AGENTS, "policies"), cases(BOUNDED, "policies"))
            .map(Named::getPayload)
            .toList()) {
      JsonNode key = app.call("POST", PUBLIC_KEY, with(vector.get("policy")).put("key", "agent"));
      assertThat(key.get("address")).isEqualTo(vector.get("address"));
      assertThat(key.get("policy"))
          .isEqualTo(StrictJson.value(vector.get("normal_form").asString()));
    }
    assertThat(get("/status").at("/node/protocol").toString())
        .contains("nested_policies", "bounded_policies");
  }

  @Test
  void selfIsTheAddressOfTheSigningKey() {
    restartAsIn(AGENTS);
    JsonNode vector = AGENTS.at("/policies/3");
    ObjectNode request = with(vector.get("policy"));
    request.setAll((ObjectNode) vector.at("/requests/0/request"));

    assertOk(app.send("POST", SIGN, request.put("key", "agent")));
    assertRefused(
        app.send("POST", SIGN, request.put("key", "other")), 403, "policy_denied", "arguments[3]");
  }

  @Test
  void deepestPolicyFitsIntoABatch() {
    JsonNode constraint = StrictJson.value("{\"one_of\": [\"0x\"]}");
    for (int depth = 2; depth <= 16; depth++) {
      ObjectNode outer = object();
      outer.putObject("call").put("function", "f(bytes)").putArray("arguments").add(constraint);
      constraint = outer;
    }
    ObjectNode policy = AGENTS.at("/policies/8/policy").asObject().deepCopy();
    policy.withArray("/allow/0/transaction/arguments").set(1, constraint);
    ObjectNode batch = object();
    batch.putArray("operations").add(with(policy).put("op", "public_key"));

    assertThat(app.call("POST", "/kms/batch", batch).at("/results/0/status").intValue())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    DERIVE + ", Policy",
    SIGN + ", POLICY",
    PUBLIC_KEY + ", Policy",
    SIGN + ", Generation"
  })
  void memberInAnotherCaseDoesNotSelectAnotherKey(String route, String member) {
    ObjectNode request = object().put("key", "k").put("path", "disk").put("message", "m");

    assertRefused(
        app.send("POST", route, request.set(member, TIME_LOCK)), 400, "bad_request", "lower case");
  }

  private void assertKeysOf(JsonNode vector) {
    JsonNode key = app.call("POST", PUBLIC_KEY, with(vector.get("policy")).put("key", "treasury"));
    assertThat(key.get("address")).isEqualTo(vector.get("address"));
    assertThat(key.get("policy_hash")).isEqualTo(vector.get("policy_hash"));
    assertThat(key.get("policy")).isEqualTo(StrictJson.value(vector.get("normal_form").asString()));
    if (vector.has("derived_key")) {
      String measurement = vector.at("/policy/callers/measurements/0").asString("0x");
      JsonNode derived =
          instanceOf(new AppVersion(BigInteger.TEN, measurement, BigInteger.ONE))
              .call("POST", DERIVE, with(vector.get("policy")));
      assertThat(Hex.encode(Base64.getDecoder().decode(derived.get("key").stringValue())))
          .isEqualTo(vector.get("derived_key").stringValue());
      assertThat(derived.get("policy_hash")).isEqualTo(vector.get("policy_hash"));
    }
  }

  @ParameterizedTest
  @MethodSource("evaluations")
  void signsExactlyWhatThePolicyAllows(JsonNode example) {
    runs(app, PolicyVectors.caller(example));
    node.world.chainFacts.setBlockTime(example.get("block_time").longValue());
    ObjectNode request = with(example.get("policy")).setAll((ObjectNode) example.get("request"));

    Exchange exchange = app.send("POST", SIGN, request);

    if (example.get("allowed").booleanValue()) {
      assertOk(exchange);
    } else {
      assertRefused(exchange, 403, "policy_denied", example.get("field").stringValue());
    }
  }

  @Test
  void onlyARequestWithThePolicyReachesItsKey() {
    JsonNode key = app.call("POST", PUBLIC_KEY, with(GREETINGS));

    JsonNode restricted = app.call("POST", SIGN, with(GREETINGS).put("message", "hello"));
    JsonNode free = app.call("POST", SIGN, object().put("key", "k").put("message", "hello"));

    assertThat(signerOfHello(restricted)).isEqualTo(key.get("address").stringValue());
    assertThat(restricted.get("policy_hash")).isEqualTo(key.get("policy_hash"));
    assertThat(signerOfHello(free)).isNotEqualTo(key.get("address").stringValue());
    assertThat(free.has("policy_hash")).isFalse();
  }

  @Test
  void denialNamesTheClosestRuleAndNoValue() {
    JsonNode example =
        evaluations()
            .filter(one -> one.getName().contains("closest"))
            .findFirst()
            .get()
            .getPayload();
    ObjectNode request = with(example.get("policy")).setAll((ObjectNode) example.get("request"));

    Exchange denied = app.send("POST", SIGN, request);

    assertThat(StrictJson.object(denied.answer().body()).get("message").stringValue())
        .isEqualTo(
            "the key's policy does not allow this; the closest rule, policy.allow[1].transaction,"
                + " fails at 'arguments[1]': the value is higher");
    assertSigned(denied);
  }

  @Test
  void onlyTheEnvelopeOfADenialHasTheValueAndTheLimit() {
    ObjectNode request = with(expiringPayment());
    request.setAll((ObjectNode) BOUNDED.at("/policies/0/requests/0/request").deepCopy());
    request.withObject("/typed_data/message").put("value", 2_500_000);
    ObjectNode batch = object();
    batch.putArray("operations").add(request.deepCopy().put("op", "sign"));
    String ending =
        "policy.allow[0].typed_data, fails at 'fields.value': the value is higher"
            + " (2500000, but the limit is 1000000)";

    JsonNode denied = StrictJson.object(app.send("POST", SIGN, request).answer().body());

    assertThat(denied.get("message").stringValue()).endsWith("the value is higher");
    assertThat(app.caller().open(denied.get("sealed").toString()).get("message").stringValue())
        .endsWith(ending);
    assertThat(app.call("POST", "/kms/batch", batch).at("/results/0/message").stringValue(null))
        .endsWith(ending);
  }

  @Test
  void deadlineThatOnlyAStaleBlockForbidsIsUndecided() {
    ObjectNode policy = expiringPayment();
    policy.remove("budgets");
    policy.withObject("/allow/0/typed_data/fields").remove("value");
    ObjectNode request = with(policy);
    request.setAll((ObjectNode) BOUNDED.at("/policies/0/requests/0/request").deepCopy());
    ObjectNode message = request.withObject("/typed_data/message");
    long now = node.clock.instant().getEpochSecond();
    node.world.chainFacts.setBlockTime(now - 1000);

    message.put("validBefore", now + 86_400);
    assertRefused(app.send("POST", SIGN, request), 403, "policy_denied", "too far ahead");
    message.put("validBefore", now + 3600);
    assertRefused(app.send("POST", SIGN, request), 503, "undecided", "newest block is too old");
    node.world.chainFacts.setBlockTime(now);
    assertOk(app.send("POST", SIGN, request));
  }

  private static ObjectNode expiringPayment() {
    ObjectNode policy = BOUNDED.at("/policies/0/policy").asObject().deepCopy();
    policy.withArray("/allow").remove(1);
    return policy;
  }

  @Test
  void timeComesFromTheChainAndNotFromTheNodesClock() {
    TestApp young = instanceOf(new AppVersion(BigInteger.TWO, "0x", BigInteger.valueOf(NOW)));

    later(Duration.ofDays(1));
    assertRefused(young.send("POST", DERIVE, with(TIME_LOCK)), 403, "policy_denied");

    node.world.chainFacts.setBlockTime(NOW + 100);
    assertOk(young.send("POST", DERIVE, with(TIME_LOCK)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp256k1", "p256", "p384", "ed25519", "ml-dsa-65", "ml-dsa-87"})
  void callersRestrictSigningButNotThePublicKey(String algorithm) {
    runs(app, new AppVersion(BigInteger.TWO, "0x", BigInteger.valueOf(NOW)));
    ObjectNode request = with(TIME_LOCK).put("algorithm", algorithm).put("message", "m");

    assertRefused(app.send("POST", SIGN, request), 403, "policy_denied");
    JsonNode restricted = app.call("POST", PUBLIC_KEY, request);
    assertThat(restricted.get("public_key"))
        .isNotEqualTo(app.call("POST", PUBLIC_KEY, request.without("policy")).get("public_key"));
  }

  @Test
  void callerOfUnknownVersionGetsNoRestrictedKey() {
    assertRefused(app.send("POST", DERIVE, with(TIME_LOCK)), 503, "service_unavailable");
  }

  @ParameterizedTest
  @CsvSource({
    DERIVE + ", secp256k1",
    SIGN + ", p256",
    SIGN + ", ed25519",
    SIGN + ", p384",
    SIGN + ", ml-dsa-65",
    PUBLIC_KEY + ", ml-dsa-87",
    PUBLIC_KEY + ", p256",
    PUBLIC_KEY + ", ed25519"
  })
  void rulesAreRefusedForKeysThatCannotEnforceThem(String route, String algorithm) {
    ObjectNode request = with(GREETINGS).put("algorithm", algorithm).put("message", "hello");

    assertRefused(app.send("POST", route, request), 400, "bad_request", "'policy.allow'");
  }

  @ParameterizedTest
  @ValueSource(strings = {DERIVE, PUBLIC_KEY, SIGN})
  void nullPolicyIsNotTakenForNoPolicy(String route) {
    ObjectNode request = with(GREETINGS).put("message", "m").putNull("policy");

    assertRefused(app.send("POST", route, request), 400, "bad_request", "'policy'");
  }

  @ParameterizedTest
  @ValueSource(strings = {DERIVE, PUBLIC_KEY, SIGN})
  void onlyGenerationZeroExistsBeforeARotation(String route) {
    ObjectNode request = object().put("key", "k").put("path", "disk").put("message", "m");

    JsonNode response = app.call("POST", route, request);

    assertThat(response.get("generation")).hasToString("0");
    assertThat(response.get("latest_generation")).hasToString("0");
    assertThat(app.call("POST", route, request.put("generation", 0))).isEqualTo(response);
    assertRefused(
        app.send("POST", route, request.put("generation", 1)),
        400,
        "unknown_generation",
        "'generation'");
  }

  @Test
  void eachOperationOfABatchIsJudgedByItself() {
    ObjectNode batch = object();
    batch
        .putArray("operations")
        .add(with(GREETINGS).put("op", "sign").put("message", "hello"))
        .add(with(GREETINGS).put("op", "sign").put("message", "goodbye"));

    JsonNode results = app.call("POST", "/kms/batch", batch).get("results");

    assertThat(results.get(0).has("policy_hash")).isTrue();
    assertThat(results.at("/1/code").stringValue(null)).isEqualTo("policy_denied");
  }

  @Test
  void denialsAreAuditedAndCounted() {
    runs(app, new AppVersion(BigInteger.TWO, "0x", BigInteger.valueOf(NOW)));

    app.send("POST", SIGN, with(GREETINGS).put("message", "goodbye"));
    app.send("POST", SIGN, with(GREETINGS).put("digest", "11".repeat(32)));
    app.send("POST", DERIVE, with(TIME_LOCK));

    assertThat(log.events())
        .extracting(e -> e.path("event").asString() + " " + e.path("detail").asString())
        .containsExactly(
            "sign.message policy_denied", "sign.digest policy_denied", "derive policy_denied");
    assertThat(metrics().value("nova_kms_policy_denied_total", "part", "allow")).isEqualTo(2);
    assertThat(metrics().value("nova_kms_policy_denied_total", "part", "callers")).isEqualTo(1);
  }

  private TestApp instanceOf(AppVersion version) {
    return runs(new TestApp(node, http, APP), version);
  }

  private TestApp runs(TestApp instance, AppVersion version) {
    AppCaller caller =
        new AppCaller(
            APP,
            BigInteger.ONE,
            instance.caller().publicKey(),
            instance.wallet(),
            Optional.of(version),
            Optional.empty(),
            Optional.empty());
    node.registry.put(instance.wallet(), () -> caller);
    return instance;
  }

  /** Returns a request that names both a signing key and a derived key. */
  private static ObjectNode with(JsonNode policy) {
    return object().put("key", "k").put("path", "disk").set("policy", policy);
  }

  private static String signerOfHello(JsonNode response) {
    return new Eip191(CryptoProviders.available())
        .recover("hello", response.get("signature").stringValue())
        .address();
  }
}
