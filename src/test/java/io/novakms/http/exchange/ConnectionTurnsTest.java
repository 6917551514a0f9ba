package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionTurnsTest {
  private final ConnectionTurns turns = new ConnectionTurns();

  @Test
  void everyEighthConsecutiveRequestEndsTheTurn() {
    assertThat(IntStream.rangeClosed(1, 25).filter(request -> turns.endsTurn(40_000)))
        .containsExactly(8, 16, 24);
  }

  @Test
  void connectionsThatAlternateAreNotInterrupted() {
    assertThat(IntStream.range(0, 100).filter(request -> turns.endsTurn(40_000 + request % 2)))
        .isEmpty();
  }

  @Test
  void requestsOnOtherThreadsDoNotProlongATurn() {
    for (int request = 1; request < ConnectionTurns.REQUESTS_PER_TURN; request++) {
      turns.endsTurn(40_000);
    }
    CompletableFuture.runAsync(() -> turns.endsTurn(40_001), task -> new Thread(task).start())
        .join();

    assertThat(turns.endsTurn(40_000)).isTrue();
  }
}
