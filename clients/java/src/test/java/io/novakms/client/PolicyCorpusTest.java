package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** The client accepts exactly the policies that a node accepts, and gives them the same hash. */
class PolicyCorpusTest {
  private static final JsonNode AGENTS = Json.object(Vectors.text("/vectors/agents.json"));

  @ParameterizedTest
  @CsvSource({"policy-corpus, 500", "policy-corpus-bounded, 300"})
  void everyPolicyOfTheCorpusGetsTheVerdictOfTheNode(String corpus, int size) {
    List<? extends JsonNode> cases =
        Vectors.text("/vectors/" + corpus + ".jsonl").lines().map(Json::object).toList();

    assertThat(cases).hasSizeGreaterThan(size).filteredOn(known -> !agrees(known)).isEmpty();
  }

  private static boolean agrees(JsonNode known) {
    Set<String> extensions = new TreeSet<>();
    known.path("extensions").forEach(name -> extensions.add(name.asString()));
    try {
      Policy policy = Policy.parse(known.get("policy_json").asString());
      return policy.hash().equals(known.path("policy_hash").asString())
          && policy.extensions().equals(extensions);
    } catch (IllegalArgumentException e) {
      return !known.get("valid").asBoolean();
    }
  }

  static Stream<JsonNode> valid() {
    return Stream.concat(Vectors.cases("agents", "policies"), Vectors.cases("bounded", "policies"));
  }

  @ParameterizedTest
  @MethodSource("valid")
  void policyOfAnAgentHasTheKnownHashAndAddress(JsonNode known) {
    Policy policy = Policy.parse(known.get("policy").toString());

    assertThat(policy.normalForm()).isEqualTo(known.get("normal_form").asString());
    assertThat(policy.hash()).isEqualTo(known.get("policy_hash").asString());
    assertThat(Vectors.fake(AGENTS).address(AGENTS.get("key").asString(), policy))
        .isEqualTo(known.get("address").asString());
  }

  static Stream<JsonNode> invalid() {
    return Stream.concat(Vectors.cases("agents", "invalid"), Vectors.cases("bounded", "invalid"));
  }

  @ParameterizedTest
  @MethodSource("invalid")
  void invalidPolicyOfAnAgentIsRefused(JsonNode known) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Policy.parse(known.get("policy").toString()))
        .withMessageStartingWith("'policy");
  }
}
