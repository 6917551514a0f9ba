package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunningProposalsTest {
  private static final RecordKey KEY = new RecordKey(AppId.of(2), "k");
  private static final List<RecordKey> OPEN = List.of(KEY);

  private final ManualTime time = new ManualTime();
  private final RunningProposals proposals = new RunningProposals(time);

  @Test
  void keyIsNotDueWhileItsProposalRuns() {
    CompletableFuture<Void> operation = new CompletableFuture<>();
    proposals.proposing(KEY, operation);
    time.advance(Duration.ofMinutes(2));
    assertThat(proposals.due(OPEN)).isEmpty();

    operation.complete(null);

    assertThat(proposals.due(OPEN)).isEqualTo(OPEN);
  }

  @Test
  void pauseDoublesWithEachFailureUpToAMinute() {
    for (int seconds : new int[] {2, 4, 8, 16, 32, 60, 60}) {
      proposals.proposing(KEY, CompletableFuture.failedFuture(new CancellationException()));

      time.advance(Duration.ofSeconds(seconds - 1));
      assertThat(proposals.due(OPEN)).isEmpty();
      time.advance(Duration.ofSeconds(1));
      assertThat(proposals.due(OPEN)).isEqualTo(OPEN);
    }
  }

  @Test
  void keyIsNotDueUntilItsLastProposalHasEnded() {
    CompletableFuture<Void> slow = new CompletableFuture<>();
    proposals.proposing(KEY, slow);

    proposals.proposing(KEY, CompletableFuture.completedFuture(null));

    assertThat(proposals.due(OPEN)).isEmpty();
  }

  @Test
  void severalRoundsOfOneOperationCountAsOneFailure() {
    CompletableFuture<Void> operation = new CompletableFuture<>();
    proposals.proposing(KEY, operation);
    proposals.proposing(KEY, operation);

    operation.cancel(false);

    time.advance(Duration.ofSeconds(2));
    assertThat(proposals.due(OPEN)).isEqualTo(OPEN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failuresAreForgottenAfterADecisionOrAQuietTime(boolean isDecided) {
    proposals.proposing(KEY, CompletableFuture.failedFuture(new CancellationException()));
    if (isDecided) {
      proposals.proposing(KEY, CompletableFuture.completedFuture(null));
    } else {
      time.advance(Duration.ofMinutes(2));
      proposals.due(List.of());
    }

    proposals.proposing(KEY, CompletableFuture.failedFuture(new CancellationException()));

    time.advance(Duration.ofSeconds(2));
    assertThat(proposals.due(OPEN)).isEqualTo(OPEN);
  }
}
