package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.client.NovaKmsException.PolicyDenied;
import java.math.BigInteger;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Policies and the fake give the same answers as the node's vectors. */
class KnownAnswersTest {
  static Stream<JsonNode> derivations() {
    return Vectors.cases("protocol", "key_derivation")
        .filter(known -> known.path("app_id").asString().matches("[1-9][0-9]{0,17}"))
        .filter(known -> !known.path("path").asString().equals("data_key"));
  }

  static Stream<JsonNode> signingKeys() {
    return Vectors.cases("protocol", "signing_key");
  }

  static Stream<JsonNode> keysWithPolicies() {
    return Vectors.cases("extensions", "policies");
  }

  static Stream<JsonNode> validPolicies() {
    return Stream.concat(keysWithPolicies(), Vectors.cases("policies", "valid"));
  }

  static Stream<JsonNode> refusedPolicies() {
    return Vectors.cases("policies", "refused");
  }

  static Stream<JsonNode> evaluations() {
    return Vectors.cases("policies", "evaluations");
  }

  @ParameterizedTest
  @MethodSource("derivations")
  void fakeDerivesTheKnownKeys(JsonNode known) {
    byte[] key =
        Vectors.fake(known)
            .derive(text(known, "path"), text(known, "context"), known.path("length").asInt());

    assertThat(Hex.encode(key)).isEqualTo(text(known, "key"));
  }

  @ParameterizedTest
  @MethodSource("signingKeys")
  void fakeMakesTheKnownSignatures(JsonNode known) {
    FakeKms kms = Vectors.fake(known);
    Algorithm algorithm = Algorithm.of(new Fields("", known.path("algorithm")));

    assertThat(kms.publicKey(text(known, "key"), algorithm).hex())
        .isEqualTo(text(known, "public_key"));
    if (known.has("message")) {
      ToSign message = ToSign.message(text(known, "message"));
      assertThat(kms.sign(text(known, "key"), algorithm, message).bytes())
          .isEqualTo(Hex.decode(text(known, "message_signature")));
    }
  }

  @ParameterizedTest
  @MethodSource("validPolicies")
  void policiesHaveTheKnownNormalFormAndHash(JsonNode known) {
    Policy policy = Policy.parse("\uFEFF" + known.path("policy").toPrettyString() + "\r\n");

    assertThat(policy.normalForm()).isEqualTo(text(known, "normal_form"));
    assertThat(policy.hash()).isEqualTo(text(known, "policy_hash"));
    assertThat(Policy.parse(policy.normalForm())).isEqualTo(policy);
  }

  @ParameterizedTest
  @MethodSource("refusedPolicies")
  void invalidPoliciesAreRefused(JsonNode known) {
    assertThatIllegalArgumentException().isThrownBy(() -> Policy.parse(text(known, "policy_json")));
  }

  @ParameterizedTest
  @MethodSource("keysWithPolicies")
  void policiesGiveTheKnownKeys(JsonNode known) {
    FakeKms kms = Vectors.fake(known);
    Policy policy = Policy.parse(known.path("policy").toString());

    assertThat(kms.address(text(known, "key"), policy)).isEqualTo(text(known, "address"));
    if (known.has("derived_key")) {
      kms.setCaller(
          3,
          kms.now().minusSeconds(604_800),
          known.at("/policy/callers/measurements/0").asString());
      assertThat(Hex.encode(kms.derive(text(known, "path"), policy)))
          .isEqualTo(text(known, "derived_key"));
    }
  }

  @ParameterizedTest
  @MethodSource("evaluations")
  void fakeAllowsExactlyWhatTheNodeAllows(JsonNode known) {
    ObjectNode request = Json.object().put("key", "k").put("algorithm", "secp256k1");
    request.setAll((ObjectNode) known.path("request"));
    request.set("policy", known.path("policy"));
    JsonNode caller = known.path("caller");
    PolicyCheck check =
        new PolicyCheck(
            new PolicyCheck.Caller(
                caller.path("version_id").asLong(),
                caller.path("enrolled_at").asLong(),
                text(caller, "measurement")),
            known.path("block_time").asLong());
    FakeKeyRoutes routes =
        new FakeKeyRoutes(new FakeKeys(new byte[32], BigInteger.ONE), new Fields("", request));

    Throwable refusal = catchThrowable(() -> routes.sign(new Fields("", request), check));

    if (known.path("allowed").asBoolean()) {
      assertThat(refusal).isNull();
    } else {
      assertThat(refusal).isInstanceOf(PolicyDenied.class);
    }
  }

  private static String text(JsonNode known, String name) {
    return known.required(name).asString();
  }
}
