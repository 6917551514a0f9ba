package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClaimLaneTest {
  private static final long BYTES = 10;

  private final ClaimLane<Named> lane = new ClaimLane<>(ClaimLane.AT_ONCE);

  private record Named(AppId app, String round, boolean isProposal, long bytes, boolean isOver)
      implements ClaimLane.Request {}

  @Test
  void furtherMessageWaitsUntilOneHasEnded() {
    for (int i = 0; i < ClaimLane.AT_ONCE; i++) {
      add(2, "first " + i);
      assertThat(take(1)).hasSize(1);
    }
    add(2, "a", "b");
    assertThat(take(1)).isEmpty();

    lane.ended(List.of());

    assertThat(take(1)).containsExactly("a");
    assertThat(take(1)).isEmpty();
  }

  @Test
  void appsTakeTurns() {
    add(2, "a", "b", "c");
    add(3, "other");

    assertThat(take(1)).containsExactly("a");
    assertThat(take(9)).containsExactly("other", "b", "c");
  }

  @Test
  void requestThatIsOverOrWaitsAlreadyIsNotSent() {
    lane.add(new Named(AppId.of(2), "over", false, BYTES, true));
    add(2, "a", "a");

    assertThat(take(9)).containsExactly("a");
  }

  @Test
  void emptyQueueTakesNoPlace() {
    for (int i = 0; i < ClaimLane.AT_ONCE; i++) {
      assertThat(take(1)).isEmpty();
    }
    add(2, "a");

    assertThat(take(1)).containsExactly("a");
  }

  @Test
  void proposalsGoBeforeTheClaimsOfTheirApp() {
    add(2, "claim");
    lane.add(new Named(AppId.of(2), "proposal", true, BYTES, false));

    assertThat(take(9)).containsExactly("proposal", "claim");
  }

  @Test
  void onlyASingleRequestMayExceedTheSizeLimit() {
    add(2, "a", "b", "c", "d");

    assertThat(lane.take(9, 2 * BYTES)).map(Named::round).containsExactly("a", "b");
    assertThat(lane.take(9, 1)).map(Named::round).containsExactly("c");
  }

  @Test
  void reportsTheSizeOfARoundsMessageUntilItHasEnded() {
    add(2, "a", "b");
    List<Named> message = lane.take(9, Long.MAX_VALUE);
    assertThat(lane.bytesInFlight("a")).isEqualTo(2 * BYTES);

    lane.ended(message);

    assertThat(lane.bytesInFlight("a")).isZero();
  }

  private void add(int app, String... rounds) {
    for (String round : rounds) {
      lane.add(new Named(AppId.of(app), round, false, BYTES, false));
    }
  }

  private List<String> take(int maxRequests) {
    return lane.take(maxRequests, Long.MAX_VALUE).stream().map(Named::round).toList();
  }
}
