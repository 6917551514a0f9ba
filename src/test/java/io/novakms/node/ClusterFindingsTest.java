package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.node.ClusterFindings.Member;
import io.novakms.node.ClusterFindings.State;
import io.novakms.trust.LossRemedies;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The advice for three members. An asterisk marks a member that is still starting. */
class ClusterFindingsTest {
  @ParameterizedTest
  @CsvSource({
    "SERVING SERVING DOWN, members_down, nova-kms registry remove",
    "SERVING DOWN DOWN, no_majority, Most nodes are lost",
    "SERVING SERVING CLOSED*, members_starting, restart no node",
    "SERVING DOWN CLOSED*, no_majority, Start the node",
    "SERVING CATCHING_UP* CATCHING_UP*, members_starting, restart no node",
    "SERVING CATCHING_UP* CATCHING_UP, not_caught_up, Start every member",
    "CLOSED CLOSED DOWN, no_majority, No member serves apps"
  })
  void clusterHasOneFindingWithItsAdvice(String states, String code, String advice) {
    List<Finding> findings = findings(states);

    assertThat(findings).map(Finding::code).containsExactly(code);
    assertThat(findings.get(0)).asString().contains(advice);
  }

  @ParameterizedTest
  @CsvSource({"SERVING WITHOUT_DATA DOWN", "SERVING WITHOUT_DATA WITHOUT_DATA"})
  void lossThatStopsWritesGetsTheRemediesForALoss(String states) {
    assertThat(findings(states).get(0).nextStep())
        .startsWith(LossRemedies.ALL)
        .doesNotContain("If it is gone for good");
  }

  private static List<Finding> findings(String states) {
    return ClusterFindings.of(
        Stream.of(states.split(" ")).map(ClusterFindingsTest::member).toList());
  }

  private static Member member(String state) {
    return new Member(
        "node", State.valueOf(state.replace("*", "")), "unknown", state.endsWith("*"));
  }
}
