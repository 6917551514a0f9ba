package io.novakms.policy;

import static io.novakms.policy.PolicyVectors.AGENTS;
import static io.novakms.policy.SharedEvaluations.charges;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.policy.PolicyDeniedException.Part;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The specification's decisions and charges, which an independent evaluator computed. */
class AgentVectorsTest {
  private static final String ZERO_SIGNER = "0x" + "00".repeat(48);
  private static final String OTHER_MEASUREMENT = "0x" + "11".repeat(32);

  static Stream<Arguments> requests() {
    return Stream.of(AGENTS, PolicyVectors.BOUNDED)
        .flatMap(file -> PolicyVectors.cases(file, "policies"))
        .flatMap(
            vector ->
                StreamSupport.stream(vector.getPayload().get("requests").spliterator(), false)
                    .map(one -> Arguments.of(vector, Named.of(one.get("name").asString(), one))));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void decidesAndChargesAsSpecified(JsonNode vector, JsonNode example) {
    Optional<JsonNode> amounts = SharedEvaluations.amounts(vector, example);

    assertThat(amounts.isPresent()).isEqualTo(example.get("allowed").booleanValue());
    assertThat(amounts).isEqualTo(Optional.ofNullable(example.get("charges")));
    assertThat(SharedEvaluations.isUndecided(vector, example)).isEqualTo(example.has("undecided"));
  }

  @Test
  void chargedRuleReportsAnAmountOfZero() {
    JsonNode vector = AGENTS.at("/policies/4");

    assertThat(charges(vector, vector.at("/requests/1")))
        .singleElement()
        .satisfies(charge -> assertThat(charge.amount()).isZero());
  }

  @Test
  void ruleWithoutAChargeWinsOverAnEarlierChargedOne() {
    ObjectNode vector = AGENTS.at("/policies/10").asObject().deepCopy();
    ObjectNode free = vector.at("/policy/allow/0").asObject().deepCopy();
    free.withObject("/transaction").remove("arguments");
    vector.withArray("/policy/allow").add(free);

    assertThat(Policy.parse(vector.get("policy")).rules().get(2).budgets()).isEmpty();
    assertThat(charges(vector, vector.at("/requests/0"))).isEmpty();
  }

  @Test
  void denialNamesTheNestedField() {
    JsonNode vector = AGENTS.at("/policies/4");

    assertThatExceptionOfType(PolicyDeniedException.class)
        .isThrownBy(() -> charges(vector, vector.at("/requests/2")))
        .withMessageContaining("'arguments[1].each.call.arguments[0].items[3]'");
  }

  @Test
  void admitsAnImageWithAListedMeasurementOrSigner() {
    Policy policy = Policy.parse(AGENTS.at("/policies/11/policy"));
    Attested images = policy.attested().orElseThrow();

    assertThatCode(() -> policy.checkAttested(images.measurements().get(1), ZERO_SIGNER))
        .doesNotThrowAnyException();
    assertThatCode(() -> policy.checkAttested(OTHER_MEASUREMENT, images.signers().get(0)))
        .doesNotThrowAnyException();
    assertThatExceptionOfType(PolicyDeniedException.class)
        .isThrownBy(() -> policy.checkAttested(OTHER_MEASUREMENT, "0x" + "11".repeat(48)))
        .satisfies(denial -> assertThat(denial.part()).isEqualTo(Part.CALLERS));
  }

  @Test
  void listedSignerOfZerosAdmitsNoUnsignedImage() {
    ObjectNode json = PolicyValues.object().put("policy", 1);
    json.putObject("callers").putObject("attested").putArray("signers").add(ZERO_SIGNER);

    assertThatExceptionOfType(PolicyDeniedException.class)
        .isThrownBy(() -> Policy.parse(json).checkAttested(OTHER_MEASUREMENT, ZERO_SIGNER));
  }
}
