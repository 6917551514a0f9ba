package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.net.URI;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The rule for choosing a node, by the cases that all clients share. */
class NodeChoiceTest {
  private static final InstanceKeys KEYS = TestKeys.random();

  private double now;
  private final NodeChoice choice = new NodeChoice(true, () -> now);

  static Stream<Named<JsonNode>> cases() {
    return Vectors.cases("node-choice", "cases")
        .map(each -> Named.of(each.path("name").asString(), each.path("steps")));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void ruleIsThatOfAllClients(JsonNode steps) {
    choice.order(nodes("abc"), false);
    for (JsonNode step : steps) {
      String[] words = step.asString().split(" ");
      play(words[0], nodes(words[1]), Integer.parseInt(words[2]));
    }
  }

  @Test
  void plainReadsStayWithTheSuccessorOfARemovedNode() {
    choice.order(nodes("abc"), false);
    choice.order(nodes("bc"), false);
    choice.failed(nodes("b").get(0), true);

    assertThat(choice.order(nodes("bc"), true)).isEqualTo(nodes("bc"));
  }

  @Test
  void firstSweepFindsTheNearestNodeAndLaterOnesBecomeRare() {
    List<Node> all = nodes("abcdefghi");
    double[] latencies = {0.9, 0.5, 0.3, 0.2, 0.1, 0.002, 0.3, 0.3, 0.05};
    calls(2, all, latencies);
    assertThat(choice.order(all, false)).startsWith(all.get(5));

    calls(52, all, latencies);
    int probes = calls(100, all, latencies);
    assertThat(probes).isBetween(1, 35);

    latencies[5] = 0.5;
    calls(4, all, latencies);
    assertThat(choice.order(all, false)).startsWith(all.get(8));
  }

  @Test
  void sweepsDoNotOverlapButASearchStartsAtOnce() {
    choice.order(nodes("abc"), false);
    choice.measured(nodes("a").get(0), 0.2);
    now = 1;
    assertThat(choice.beginSweep()).isEqualTo(nodes("bc"));

    now = 100;
    assertThat(choice.beginSweep()).isEmpty();
    assertThat(choice.takeSearch()).isEmpty();

    choice.failed(nodes("a").get(0), false);
    now = 101;
    assertThat(choice.takeSearch()).isEqualTo(nodes("bc"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void probesAreAtMostTenMinutesApartAndFrequentAfterAChange(boolean isNewMember) {
    Node inUse = nodes("a").get(0);
    choice.order(nodes("ab"), false);
    choice.measured(inUse, 0.2);

    assertThat(DoubleStream.generate(this::secondsUntilProbeOfB).limit(9).max().orElseThrow())
        .isCloseTo(600, within(1.0));

    if (isNewMember) {
      choice.order(nodes("abc"), false);
    } else {
      // The latency is the least of two periods.
      choice.measured(inUse, 2);
      now += 11;
      choice.measured(inUse, 2);
    }
    assertThat(secondsUntilProbeOfB()).isLessThanOrEqualTo(16);
  }

  /** Lets every probe pass, until one is for the second node. */
  private double secondsUntilProbeOfB() {
    double start = now;
    Node second = nodes("b").get(0);
    List<Node> sweep = List.of();
    while (!sweep.contains(second)) {
      now++;
      sweep = choice.beginSweep();
      sweep.forEach(node -> choice.probed(node, true));
      if (!sweep.isEmpty()) {
        choice.endSweep();
      }
    }
    return now - start;
  }

  /** Plays calls that are 35 seconds apart, and returns the number of their probes. */
  private int calls(int count, List<Node> all, double[] latencies) {
    int probes = 0;
    for (int call = 0; call < count; call++) {
      now += 35;
      List<Node> sweep = choice.beginSweep();
      Node used = choice.order(all, false).get(0);
      choice.measured(used, latencies[all.indexOf(used)]);
      for (Node node : sweep) {
        choice.measured(node, latencies[all.indexOf(node)]);
        choice.measured(node, latencies[all.indexOf(node)]);
        choice.probed(node, true);
      }
      if (!sweep.isEmpty()) {
        choice.endSweep();
      }
      probes += sweep.size();
    }
    return probes;
  }

  private void play(String verb, List<Node> nodes, int number) {
    double seconds = number / 1000.0;
    switch (verb) {
      case "wait" -> now += seconds;
      case "measured" -> choice.measured(nodes.get(0), seconds);
      case "failed", "overtaken" -> choice.failed(nodes.get(0), verb.equals("overtaken"));
      case "answered" -> choice.answered(nodes.get(0));
      case "passed", "missed" -> choice.probed(nodes.get(0), verb.equals("passed"));
      case "order", "reads" ->
          assertThat(choice.order(nodes("abc"), verb.equals("reads"))).isEqualTo(nodes);
      case "probes" -> assertThat(choice.takeProbes()).isEqualTo(nodes);
      case "read" -> choice.took(nodes.get(0), Lane.READ, seconds);
      case "early", "overdue" ->
          assertThat(
                  choice.earlyAttemptAt(nodes.get(0), verb.equals("early") ? Lane.KEY : Lane.READ)
                      - now)
              .isCloseTo(seconds, within(1e-6));
      case "burst" ->
          assertThat(DoubleStream.generate(() -> choice.takeEarlyAttempt(0)).limit(99))
              .filteredOn(wait -> wait == 0)
              .hasSize(number);
      default -> throw new IllegalArgumentException(verb);
    }
  }

  private static List<Node> nodes(String names) {
    return names
        .chars()
        .filter(Character::isLetter)
        .mapToObj(name -> URI.create("http://127.0.0.1/" + (char) name))
        .map(url -> new Node(url, KEYS.wallet(), KEYS.teePubkey()))
        .toList();
  }
}
