package io.novakms.hostile;

import static io.novakms.testing.TestApp.object;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.RawHttp;
import io.novakms.testing.TestApp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Whatever a stranger does with connections, an app and the probes are answered meanwhile. Each
 * attack goes on while they ask: a server whose threads it holds does not answer before it ends.
 */
public interface HostileClientContract extends AttackedServer {
  /** What a loaded machine needs for an answer, and less than an attack holds a thread for. */
  Duration ANSWERED = Duration.ofSeconds(12);

  /** Requests to the application. */
  RawHttp http();

  /** An app and the probes are answered under each attack. */
  @Tag("ci")
  @TestFactory
  default Stream<DynamicTest> appAndProbesAreAnsweredUnderAttack() {
    return attacksHere().entrySet().stream()
        .map(
            attack ->
                DynamicTest.dynamicTest(attack.getKey(), () -> withstands(attack.getValue())));
  }

  /** Clients that send as much as they can, and read all answers, hold up nobody else. */
  @Test
  default void appAndProbesAreAnsweredBesidePipelinedRequests() {
    withstands(hostile -> hostile.pipelined(CONNECTIONS));
  }

  /** Behind a body whose end is told in two ways, no request is found in either way. */
  @Test
  default void bodyOfTwoLengthsHidesNoRequest() {
    assertThat(hostile().answersToTwoLengths("Content-Length: 4", "Transfer-Encoding: chunked"))
        .isEqualTo(1);
    assertThat(hostile().answersToTwoLengths("Transfer-Encoding: chunked", "Content-Length: 4"))
        .isEqualTo(1);
  }

  /**
   * Requests that wait for no answer are answered one after the other, each as by itself, and leave
   * nothing behind: a route that was not asked before answers afterwards.
   */
  @Test
  default void requestsThatWaitForNoAnswerAreAnsweredEachAsByItself() {
    List<String> kinds =
        List.of(
            "GET /status",
            "POST /sync",
            "HEAD /status",
            "POST /status",
            "POST /sync",
            "GET /openapi.json",
            "GET /none",
            "DELETE /status");
    List<String> sent = new ArrayList<>();
    while (sent.size() < HostileClient.PIPELINED - 2 * kinds.size()) {
      sent.addAll(kinds);
    }
    Map<String, Integer> alone =
        sent.stream()
            .distinct()
            .collect(toMap(kind -> kind, kind -> hostile().answersTo(List.of(kind)).get(0)));

    assertThat(hostile().answersTo(sent)).isEqualTo(sent.stream().map(alone::get).toList());
    answered(
        "metrics", () -> assertThat(http().send("GET", "/prometheus").status()).isLessThan(500));
  }

  /** Starts {@code attack}, and asks meanwhile. */
  private void withstands(Function<HostileClient, Attack> attack) {
    try (Attack goesOn = attack.apply(hostile())) {
      for (int i = 0; i < 2; i++) {
        answered("the app", () -> app().call("POST", TestApp.DERIVE, object().put("path", "a/b")));
        answered("liveness", () -> assertThat(live()).isEqualTo(200));
        answered(
            "its status", () -> assertThat(http().send("GET", "/status").status()).isEqualTo(200));
        assertThat(goesOn.isUnderWay()).isTrue();
      }
    }
  }

  private static void answered(String what, Runnable request) {
    long start = System.nanoTime();
    request.run();
    assertThat(Duration.ofNanos(System.nanoTime() - start)).as(what).isLessThan(ANSWERED);
  }
}
