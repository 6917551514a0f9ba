package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.sync.claim.EventLoop;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WaitingRequestsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final WaitingRequests requests =
      new WaitingRequests(TestParts.scheduler(Runnable::run), System::nanoTime);
  private final EventLoop loop = new EventLoop();
  private Duration deadline = TIMEOUT;

  @Test
  void whatWasGivenUpIsNotKnown() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    answer.cancel(false);

    assertThat(requests.await(answer, Duration.ofSeconds(1))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"40, true, 40", "60, false, 50"})
  void requestWaitsUntilADeadlineThatHasMoved(int answeredAt, boolean isTaken, int endsAt) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    loop.after(Duration.ofSeconds(20), () -> deadline = Duration.ofSeconds(50));
    loop.after(Duration.ofSeconds(answeredAt), () -> answer.complete("v"));

    var result = new WaitingRequests(loop, loop.time).await(answer, this::timeLeft);

    assertThat(result.isPresent()).isEqualTo(isTaken);
    assertThat(Duration.ofNanos(loop.time.nanos())).hasSeconds(endsAt);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancelled", "interrupted", "moved into the past"})
  void movingDeadlineDoesNotProlongAWaitThatIsOver(String end) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    List<Duration> asked = new ArrayList<>();
    Supplier<Duration> moving =
        () -> {
          assertThat(asked).as("earlier readings of the deadline").hasSizeLessThan(2);
          asked.add(deadline);
          loop.time.advance(TIMEOUT.multipliedBy(2));
          return deadline;
        };
    InstantTimeouts scheduler =
        new InstantTimeouts(
            () -> {
              switch (end) {
                case "cancelled" -> answer.cancel(false);
                case "interrupted" -> throw new InterruptedException();
                default -> deadline = Duration.ZERO;
              }
            });

    var result = new WaitingRequests(scheduler, loop.time).await(answer, moving);

    assertThat(Thread.interrupted()).isEqualTo(end.equals("interrupted"));
    assertThat(result).isEmpty();
  }

  private Duration timeLeft() {
    return deadline.minusNanos(loop.time.nanos());
  }
}
