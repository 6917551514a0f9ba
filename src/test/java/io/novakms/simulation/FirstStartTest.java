package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.http.api.StatusResource;
import io.novakms.http.console.ConsoleResource;
import io.novakms.model.Reason;
import io.novakms.model.WriteConcern;
import io.novakms.node.ClusterFindings;
import io.novakms.node.ClusterFindings.Member;
import io.novakms.node.Finding;
import io.novakms.node.GateState;
import io.novakms.peer.PeerStatus;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * A first start without faults shows no reason and no finding that asks an operator to act. The
 * seed chooses the cluster's size, its settings, and the order and phase of the nodes' ticks.
 */
@Tag("ci")
class FirstStartTest {
  private static final Duration STEP = Duration.ofMillis(500);
  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final Map<String, String> CUSTODIANS = new TestCustodians(3).asSettings();

  /** The reasons for which the manual says to wait. */
  private static final Set<String> WAITING_REASONS =
      Set.of(
          "starting",
          "awaiting_bootstrap",
          "awaiting_chain",
          "awaiting_secret",
          "awaiting_copy",
          "journal_loading",
          "awaiting_snapshot",
          "awaiting_locks",
          "warming_up");

  private static final Set<String> WAITING_FINDINGS =
      Set.of("members_starting", "members_unknown", "copying_data");

  @AutoClose private QuietNodes nodes;
  private final Map<String, String> settings = new HashMap<>(SimulatedChain.settings());
  private Instant allStarted;

  static LongStream seeds() {
    return LongStream.range(0, 6);
  }

  static LongStream moreSeeds() {
    return LongStream.range(6, Long.getLong("sim.seeds", 24));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodesThatWereRegisteredBeforeTheirStartAskForNothing(long seed) {
    Chance chance = new Chance(seed).of("first start");
    List<Machine> waiting = create(seed, chance);

    while (!waiting.isEmpty()) {
      waiting.remove(chance.below(waiting.size())).start();
      allStarted = waiting.isEmpty() ? MachineClock.BEGINNING.plusNanos(nodes.now()) : null;
      watch(pause(chance));
    }

    watchUntilServing();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodesThatAreRegisteredWhileTheyRunAskForNothingElse(long seed) {
    Chance chance = new Chance(seed).of("late registration");
    List<Machine> waiting = create(seed, chance);
    waiting.forEach(node -> nodes.chain().leave(node.wallet()));
    for (Machine node : waiting) {
      node.start();
      nodes.pass(pause(chance));
    }
    nodes.becomes(() -> waiting.stream().allMatch(one -> one.isClosedFor(Reason.NOT_REGISTERED)));

    while (!waiting.isEmpty()) {
      nodes.register(waiting.remove(chance.below(waiting.size())));
      watch(pause(chance));
    }

    watchUntilServing();
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("moreSeeds")
  void moreNodesThatWereRegisteredBeforeTheirStartAskForNothing(long seed) {
    nodesThatWereRegisteredBeforeTheirStartAskForNothing(seed);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("moreSeeds")
  void moreNodesThatAreRegisteredWhileTheyRunAskForNothingElse(long seed) {
    nodesThatAreRegisteredWhileTheyRunAskForNothingElse(seed);
  }

  @Test
  void secretIsReportedAsLostIfItsOnlyHolderForgetsItBeforeItsConfirmations() {
    nodes =
        new QuietNodes(
            1, 3, and(NO_JOURNAL, Map.of("KMS_BOOTSTRAP", "generate", "CHAIN_CONFIRMATIONS", "2")));
    nodes.machines().forEach(Machine::start);
    nodes.becomes(() -> nodes.chain().nextHash().isPresent());

    nodes.machines().forEach(Machine::kill);
    nodes.machines().forEach(Machine::start);

    nodes.becomes(() -> nodes.machines().stream().allMatch(n -> n.isClosedFor(Reason.SECRET_LOST)));
    assertThat(findingsOfCommand()).map(Finding::code).containsExactly("no_majority");
  }

  @Test
  void startThatDoesNotEndBecomesCritical() {
    nodes = new QuietNodes(1, 2, Map.of("KMS_BOOTSTRAP", "wait"));
    nodes.machines().forEach(Machine::start);
    nodes.pass(Duration.ofMinutes(14));
    assertThat(findingsOfCommand()).map(Finding::code).containsExactly("members_starting");

    nodes.pass(Duration.ofMinutes(2));

    assertThat(findingsOfCommand()).map(Finding::code).containsExactly("no_majority");
  }

  /** Half of the clusters have the settings that {@code init} writes. */
  private List<Machine> create(long seed, Chance chance) {
    boolean isFromInit = chance.once(0.5);
    settings.put("CHAIN_TIMEOUT_SECONDS", "10");
    settings.put("KMS_NODE_TICK_SECONDS", chance.oneOf(List.of("2", "5", "15", "24", "30")));
    settings.put("CHAIN_CONFIRMATIONS", chance.oneOf(List.of("0", "1", "2", "2", "6", "12")));
    settings.put("CHAIN_MAX_AGE_SECONDS", "120");
    settings.put("KMS_CHAIN_GRACE_SECONDS", "3600");
    settings.put("KMS_NEW_SECRET", isFromInit || chance.once(0.5) ? "ask" : "accept");
    settings.put("KMS_EMPTY_START", isFromInit || chance.once(0.5) ? "ask" : "accept");
    if (!isFromInit && !chance.once(0.5)) {
      settings.putAll(NO_JOURNAL);
    }
    nodes = new QuietNodes(seed, 0, Map.of());
    int size = chance.oneOf(List.of(1, 2, 3, 3, 3, 4, 5));
    for (int i = 1; i <= size; i++) {
      settings.put("KMS_BOOTSTRAP", isFromInit || i == 1 ? "generate" : "wait");
      settings.put("NODE_URL", "http://chain-" + i + ":8545");
      nodes.provider(i).lag(chance.below(2));
      Map<String, String> own = new HashMap<>(CUSTODIANS);
      own.putAll(settings);
      nodes.add(SimulatedSettings.load(own));
    }
    return new ArrayList<>(nodes.machines());
  }

  private static Duration pause(Chance chance) {
    return Duration.ofMillis((long) chance.spread(1, 90_000));
  }

  private void watchUntilServing() {
    long end = nodes.now() + PATIENCE.toNanos();
    while (!nodes.machines().stream().allMatch(FirstStartTest::hasCaughtUp)) {
      assertThat(nodes.now()).as("the start ends with %s", settings).isLessThan(end);
      watch(STEP);
    }
    watch(Duration.ofMinutes(1));
    assertThat(findingsOfCommand()).isEmpty();
  }

  private static boolean hasCaughtUp(Machine node) {
    return node.isOpen() && node.node().catchUp().status().isCaughtUp();
  }

  private void watch(Duration time) {
    for (Duration left = time; left.toNanos() > 0; left = left.minus(STEP)) {
      nodes.pass(left.compareTo(STEP) < 0 ? left : STEP);
      nodes.machines().stream().filter(FirstStartTest::isMember).forEach(this::check);
      if (nodes.machines().stream().allMatch(FirstStartTest::isMember)) {
        assertOnlyWaiting("cluster status", findingsOfCommand());
      }
    }
  }

  /** Until then, it is true that the operator has to start or register the node. */
  private static boolean isMember(Machine node) {
    return node.isRunning() && !node.isClosedFor(Reason.NOT_REGISTERED);
  }

  private void check(Machine node) {
    if (node.node().gate().state() instanceof GateState.Unavailable closed) {
      assertThat(closed.reason().code())
          .as("%s with %s: %s", node.name(), settings, closed.detail())
          .isIn(WAITING_REASONS);
    }
    assertOnlyWaiting(node.name(), parse(status(node).at("/node/findings")));
    if (hasSeenAllStart(node)) {
      JsonNode page = node.node().bean(ConsoleResource.class).stateOf(false);
      assertOnlyWaiting("the page of " + node.name(), parse(page.path("findings")));
    }
  }

  /** A page shows the latest probes, which may be from before a member's start. */
  private boolean hasSeenAllStart(Machine node) {
    return allStarted != null
        && node.node().observer().cluster().peers().stream()
            .flatMap(peer -> peer.probe().stream())
            .allMatch(probe -> probe.checkedAt().minus(probe.took()).isAfter(allStarted));
  }

  private void assertOnlyWaiting(String place, List<Finding> findings) {
    assertThat(findings)
        .as("%s with %s", place, settings)
        .allMatch(finding -> WAITING_FINDINGS.contains(finding.code()));
  }

  private List<Finding> findingsOfCommand() {
    return ClusterFindings.of(
        nodes.machines().stream()
            .map(node -> Member.of(node.url(), PeerStatus.of(status(node))))
            .toList(),
        WriteConcern.MAJORITY);
  }

  private static JsonNode status(Machine node) {
    return node.node().bean(StatusResource.class).status();
  }

  private static List<Finding> parse(JsonNode findings) {
    return findings.valueStream().map(Finding::parse).toList();
  }
}
