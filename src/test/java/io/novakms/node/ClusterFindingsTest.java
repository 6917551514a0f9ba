package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.WriteConcern;
import io.novakms.node.ClusterFindings.Member;
import io.novakms.node.ClusterFindings.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The advice for three members. An asterisk marks a member that is still starting. */
class ClusterFindingsTest {
  @ParameterizedTest
  @CsvSource({
    "SERVING SERVING DOWN, members_down, nova-kms registry remove",
    "SERVING DOWN DOWN, no_majority, Most nodes are lost",
    "SERVING DISK_FAULT DOWN, no_majority, 'Writes fail, because'",
    "SERVING DISK_FAULT DOWN, no_majority, repair the network. Free space",
    "SERVING SERVING DISK_FAULT, members_down, One more failure stops writes.",
    "SERVING SERVING REFUSING, members_down, does not acknowledge",
    "SERVING SERVING REFUSING_APPS, members_down, 'WARNING, summary=node refuses apps'",
    "SERVING REFUSING_APPS REFUSING_APPS, members_down, CRITICAL",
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
  @CsvSource({
    "SERVING WITHOUT_DATA DOWN, Start the members that are down, One dead disk",
    "SERVING WITHOUT_DATA WITHOUT_DATA, Mount the volumes, The journal is lost",
    "DAMAGED DAMAGED DAMAGED, Run 'nova-kms node lost self', A damaged journal",
    "SERVING DAMAGED DOWN, Start the members that do not serve, A damaged journal"
  })
  void lossThatStopsWritesGetsOneStepAndOneSection(String states, String step, String section) {
    assertThat(findings(states).get(0).nextStep())
        .startsWith(step)
        .contains(section)
        .containsOnlyOnce("docs/");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          LOCAL    | SERVING SERVING DOWN            | One more failure stops conditional writes and payments.
          LOCAL    | SERVING DOWN DOWN               | Conditional writes and payments fail, because they need 2 of 3 members.
          ONE      | SERVING CATCHING_UP CATCHING_UP | Conditional writes and budgets need a majority that has caught up.
          MAJORITY | SERVING SERVING DOWN            | One more failure stops writes and reads.
          ALL      | SERVING SERVING DOWN            | Writes fail, because the write concern is 'all'.
          """)
  void consequenceFollowsTheWriteConcern(WriteConcern concern, String states, String consequence) {
    assertThat(ClusterFindings.of(members(states), concern))
        .map(Finding::consequence)
        .containsExactly(consequence);
  }

  private static List<Finding> findings(String states) {
    return ClusterFindings.of(members(states), WriteConcern.MAJORITY);
  }

  private static List<Member> members(String states) {
    return Stream.of(states.split(" ")).map(ClusterFindingsTest::member).toList();
  }

  private static Member member(String state) {
    if (state.equals("DOWN")) {
      return Member.down("node", Optional.empty());
    }
    if (state.equals("DAMAGED")) {
      return new Member("node", State.CLOSED, "journal_damaged", false);
    }
    return new Member(
        "node", State.valueOf(state.replace("*", "")), "unknown", state.endsWith("*"));
  }
}
