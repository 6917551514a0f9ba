package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.RegisterHistory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One order explains all answers of each history. */
@Tag("ci")
class RegisterExplorationTest {
  @Test
  void oneOrderExplainsEachOfSomeHundredHistories() {
    assertThat(RegisterExploration.search(1, 200)).isEmpty();
  }

  @Test
  void oneOrderExplainsHistoriesInWhichAllMembersRestartWithTheirJournals() {
    assertThat(RegisterExploration.searchWithJournals(1, 100)).isEmpty();
  }

  @Tag("long")
  @Test
  void oneOrderExplainsEachOfSomeThousandHistories() {
    assertThat(RegisterExploration.search(201, 2_800)).isEmpty();
    assertThat(RegisterExploration.searchWithJournals(101, 2_900)).isEmpty();
  }

  /** In this history a read finds a value expired, while one member has accepted its successor. */
  @Test
  void valueThatWasReadAsExpiredIsNotReplacedAfterwards() {
    assertThat(RegisterExploration.search(1_110_659, 1)).isEmpty();
  }

  @Test
  void sixWritersAtSlowMembersAreAllAnsweredInTime() {
    for (int seed = 1; seed <= 10; seed++) {
      RegisterHistory race = RegisterExploration.race(seed, 6, 6, 100, 3_000);
      assertThat(race.calls())
          .as("seed %s: %s", seed, race)
          .allMatch(call -> call.answer != RegisterHistory.UNKNOWN)
          .filteredOn(call -> call.answer == RegisterHistory.DONE)
          .hasSize(1);
    }
  }

  @Test
  void writerIsAnsweredInTimeWhereMembersAreSlowerThanTheyAreAskedAgain() {
    for (int seed = 1; seed <= 10; seed++) {
      RegisterHistory history = RegisterExploration.race(seed, 3, 1, 600, 3_000);
      assertThat(history.calls())
          .as("seed %s: %s", seed, history)
          .allMatch(call -> call.answer == RegisterHistory.DONE);
    }
  }

  @Tag("soak")
  @Test
  void oneOrderExplainsEachOfHalfAMillionHistories() {
    assertThat(RegisterExploration.search(1_000_000, 500_000)).isEmpty();
  }
}
