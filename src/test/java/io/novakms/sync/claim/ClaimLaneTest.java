package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClaimLaneTest {
  private final ClaimLane lane = new ClaimLane();
  private final List<String> sent = new ArrayList<>();

  @BeforeEach
  void fill() {
    for (int i = 0; i < ClaimLane.AT_ONCE; i++) {
      submit(2, "first " + i, false);
    }
    assertThat(sent).hasSize(ClaimLane.AT_ONCE);
    sent.clear();
  }

  @Test
  void furtherRequestWaitsUntilOneHasEnded() {
    submit(2, "a", false);
    submit(2, "b", false);
    assertThat(sent).isEmpty();

    lane.ended();

    assertThat(sent).containsExactly("a");
  }

  @Test
  void appsTakeTurns() {
    List.of("a", "b", "c").forEach(round -> submit(2, round, false));
    submit(3, "other", false);

    end(4);

    assertThat(sent).containsExactly("a", "other", "b", "c");
  }

  @Test
  void requestThatIsOverOrWaitsAlreadyIsNotSent() {
    submit(2, "over", true);
    submit(2, "a", false);
    submit(2, "a", false);

    end(3);

    assertThat(sent).containsExactly("a");
  }

  @Test
  void placeThatNobodyWaitedForIsFreeAgain() {
    lane.ended();

    submit(2, "a", false);
    submit(2, "b", false);

    assertThat(sent).containsExactly("a");
  }

  private void submit(int app, String round, boolean isOver) {
    lane.submit(new ClaimLane.Request(AppId.of(app), round, () -> isOver, () -> sent.add(round)));
  }

  private void end(int requests) {
    for (int i = 0; i < requests; i++) {
      lane.ended();
    }
  }
}
