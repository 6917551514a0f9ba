package io.novakms.caller;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.peer.PeerHttp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;

class PausesTest {
  private final List<Duration> slept = new ArrayList<>();
  private Pauses pauses = within(Duration.ofDays(1));

  @ParameterizedTest
  @CsvSource({
    "429, rate_limited, 7, 7",
    "503, service_unavailable, 2, 2",
    "429, rate_limited, 0, 1",
    "429, rate_limited, soon, 1"
  })
  void busyNodeIsAwaitedAsItAsksUntilTheDeadline(
      int status, String code, String asked, int seconds) {
    awaitAll(failure(status, code, asked), CallException.noResponse("down", null));

    Duration longest = Duration.ofSeconds(10);
    assertThat(slept.getFirst()).isLessThanOrEqualTo(Duration.ofMillis(1250L * seconds));
    assertThat(slept.getLast()).isGreaterThanOrEqualTo(Duration.ofSeconds(8));
    assertThat(slept)
        .allSatisfy(pause -> assertThat(pause).isBetween(Duration.ofSeconds(seconds), longest));
    assertThat(elapsed()).isBetween(Pauses.DEADLINE.minus(longest), Pauses.DEADLINE);
  }

  @Test
  void shortestPauseOfAllBusyNodesCounts() {
    pauses.await(List.of(failure(429, "rate_limited", "60"), failure(429, "rate_limited", "4")));

    assertThat(elapsed()).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(5));
  }

  @ParameterizedTest
  @CsvSource({"503, undecided, 1, 2", "503, service_unavailable, '', 2", "403, unauthorized, 1, 0"})
  void otherFailuresGetAtMostThreeRounds(int status, String code, String asked, int count) {
    awaitAll(failure(status, code, asked));

    assertThat(slept).hasSize(count);
  }

  @Test
  void shorterLimitOfTheCommandCounts() {
    pauses = within(Duration.ofSeconds(10));

    awaitAll(failure(429, "rate_limited", "6"));

    assertThat(slept).hasSize(1);
  }

  private Pauses within(Duration limit) {
    return new Pauses(limit, () -> elapsed().toNanos(), slept::add, () -> {});
  }

  private void awaitAll(CallException... failures) {
    while (pauses.await(List.of(failures))) {
      assertThat(slept).hasSizeLessThan(1_000);
    }
  }

  private Duration elapsed() {
    return slept.stream().reduce(Duration.ZERO, Duration::plus);
  }

  private static CallException failure(int status, String code, String retryAfter) {
    PeerHttp.Head head = new PeerHttp.Head(status, Map.of("Retry-After", List.of(retryAfter)));
    return CallException.refused(
            status, JsonNodeFactory.instance.objectNode().put("code", code), true)
        .in(new PeerHttp.Answer(head, new byte[0]));
  }
}
