package io.novakms.policy;

import static io.novakms.policy.PolicyVectors.AGENTS;
import static io.novakms.policy.PolicyVectors.BOUNDED;
import static io.novakms.policy.PolicyVectors.CASES;
import static io.novakms.policy.PolicyVectors.RELEASED;
import static io.novakms.policy.PolicyVectors.SPECIFIED;
import static io.novakms.policy.PolicyVectors.cases;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Which policies are accepted, and their normal forms and hashes. */
class NormalFormTest {
  static Stream<Named<JsonNode>> valid() {
    return Stream.of(
            cases(SPECIFIED, "policies"),
            cases(AGENTS, "policies"),
            cases(BOUNDED, "policies"),
            cases(CASES, "valid"),
            cases(RELEASED, "policies"))
        .flatMap(section -> section);
  }

  static Stream<Named<JsonNode>> refused() {
    return cases(CASES, "refused");
  }

  @ParameterizedTest
  @MethodSource("valid")
  void hasTheKnownNormalFormAndHash(JsonNode vector) {
    Policy policy = Policy.parse(vector.get("policy"));

    assertThat(new String(CanonicalJson.encode(policy.json()), UTF_8))
        .isEqualTo(vector.get("normal_form").stringValue());
    assertThat(policy.hash()).hasToString(vector.get("policy_hash").stringValue());
  }

  @ParameterizedTest
  @MethodSource("valid")
  void normalFormIsAPolicyWithTheSameHash(JsonNode vector) {
    Policy policy = Policy.parse(StrictJson.value(vector.get("normal_form").stringValue()));

    assertThat(policy.hash()).hasToString(vector.get("policy_hash").stringValue());
  }

  @ParameterizedTest
  @MethodSource("refused")
  void rejectsMalformedPolicy(JsonNode vector) {
    String text = vector.get("policy_json").stringValue();

    assertRefusedAs(Kind.BAD_REQUEST, () -> Policy.parse(StrictJson.value(text)));
  }

  static Stream<Named<JsonNode>> invalid() {
    return Stream.concat(cases(AGENTS, "invalid"), cases(BOUNDED, "invalid"));
  }

  @ParameterizedTest
  @MethodSource("invalid")
  void rejectsInvalidPolicyOfTheSpecification(JsonNode vector) {
    assertRefusedAs(Kind.BAD_REQUEST, () -> Policy.parse(vector.get("policy")));
  }

  @Test
  void errorNamesTheMemberAsTheCallerWroteIt() {
    ObjectNode policy = SPECIFIED.at("/policies/0/policy").asObject().deepCopy();
    policy.withObject("/allow/0/transaction/arguments/1").put("max", "50 USDC");

    assertRefusedAs(Kind.BAD_REQUEST, () -> Policy.parse(policy))
        .hasMessageStartingWith(
            "'policy.allow[0].transaction.arguments[1].max' must be an integer");
  }

  @Test
  void stopsReadingASetAtTheSizeLimit() {
    ObjectNode policy = SPECIFIED.at("/policies/0/policy").asObject().deepCopy();
    ArrayNode to = policy.withArray("/allow/0/transaction/to");
    for (int i = 0; i < 200; i++) {
      to.add("0x%040x".formatted(i));
    }
    to.add("never read");

    assertRefusedAs(Kind.BAD_REQUEST, () -> Policy.parse(policy))
        .hasMessageContaining("8192 bytes");
  }

  @Test
  void rejectsDeeplyNestedTuplesWithoutOverflowingTheStack() {
    String function = "f" + "(".repeat(4000) + "bool" + ")".repeat(4000);

    assertRefusedAs(Kind.BAD_REQUEST, () -> SignatureParser.parse("function", function));
  }
}
