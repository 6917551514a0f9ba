package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.RegisterHistory.Call;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many writers create one key at once, at three nodes. */
@Tag("ci")
class OneWinsTest {
  private static final int WRITERS = 100;

  @Test
  void oneOfHundredWritersWinsAndEachIsReported() {
    for (RegisterHistory history : new RegisterRun(1).race(3, WRITERS, false)) {
      assertThat(winners(history)).as(history.toString()).hasSize(1);
      int winner = winners(history).get(0).uid;
      assertThat(history.calls())
          .as(history.toString())
          .allMatch(call -> call.answer == RegisterHistory.DONE || call.answer == winner);
    }
  }

  @Test
  void oneWinsAtMostWhereANodeIsKilledMeanwhile() {
    for (RegisterHistory history : new RegisterRun(2).race(10, WRITERS, true)) {
      List<Call> calls = history.calls();
      int last = calls.get(calls.size() - 1).answer;
      assertThat(winners(history)).as(history.toString()).allMatch(call -> call.uid == last);
      assertThat(calls)
          .as(history.toString())
          .allMatch(call -> call.answer < 0 || call.answer == last);
    }
  }

  @Test
  void nodeWhoseStoreWasOfAnotherSecretTakesPartAgain() {
    assertThat(new RegisterRun(4).changeSecret()).isEmpty();
  }

  private static List<Call> winners(RegisterHistory history) {
    return history.calls().stream().filter(call -> call.answer == RegisterHistory.DONE).toList();
  }
}
