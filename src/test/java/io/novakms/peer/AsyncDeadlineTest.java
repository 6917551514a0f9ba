package io.novakms.peer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class AsyncDeadlineTest {
  private final AsyncDeadline<String> deadline =
      new AsyncDeadline<>(TestParts.scheduler(Runnable::run));

  @Test
  void stepThatIsLateIsCancelled() {
    CompletableFuture<String> step = deadline.step(CompletableFuture::new);
    CompletableFuture<String> result =
        deadline.result(step, Duration.ofMillis(1), () -> new IllegalStateException("late"));

    await().until(step::isCancelled);
    assertThatThrownBy(() -> result.getNow("")).hasRootCauseMessage("late");
  }

  @Test
  void stepThatNoThreadTakesIsAPeerThatWasNotReached() {
    CompletableFuture<String> step =
        deadline.step(
            () -> {
              throw new RejectedExecutionException();
            });

    assertThatThrownBy(() -> deadline.result(step).getNow(""))
        .cause()
        .isInstanceOf(PeerException.class)
        .hasMessageContaining("takes on no more work");
  }
}
