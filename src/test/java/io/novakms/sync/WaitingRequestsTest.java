package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WaitingRequestsTest {
  private final WaitingRequests requests =
      new WaitingRequests(
          Duration.ofSeconds(30), TestParts.scheduler(Runnable::run), System::nanoTime);

  @Test
  void whatWasGivenUpIsNotKnown() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    answer.cancel(false);

    assertThat(requests.await(answer, Duration.ofSeconds(1))).isEmpty();
  }
}
