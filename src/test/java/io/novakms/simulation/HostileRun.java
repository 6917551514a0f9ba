package io.novakms.simulation;

import io.novakms.simulation.KeylessMember.Disguise;
import io.novakms.tool.ChannelUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A cluster in which every node is behind a {@link HostileFront} from its first start on, usually
 * with a {@link KeylessMember}. Some nodes answer as release 1.2.0 does, and nodes restart. The
 * seed decides everything.
 */
final class HostileRun {
  /** The usual number of calls per caller and phase. */
  static final int CALLS = 50;

  private static final int PHASES = 3;
  private static final int CALLERS = 2;

  private final long seed;
  private final Chance chance;
  private final ChannelUse channels;
  private final List<HostileFront> fronts = new ArrayList<>();
  private long results;

  HostileRun(long seed) {
    this(seed, ChannelUse.OFF);
  }

  HostileRun(long seed, ChannelUse channels) {
    this.channels = channels;
    this.seed = seed;
    this.chance = new Chance(seed).of("hostile");
  }

  /** Returns the first broken promise of a run with {@code calls} calls per caller and phase. */
  Optional<String> run(int calls) {
    int size = chance.oneOf(List.of(2, 2, 3, 3, 4));
    Map<String, String> settings =
        Map.of(
            "CHAIN_TIMEOUT_SECONDS", "5",
            "KMS_NODE_TICK_SECONDS", "5",
            "RATE_LIMIT_PER_MINUTE", "1000000",
            "NONCE_RATE_LIMIT_PER_MINUTE", "1000000");
    try (QuietNodes nodes = new QuietNodes(seed, size, settings)) {
      List<Machine> holders = List.copyOf(nodes.machines());

      for (Machine node : holders) {
        node.equipWith(SimulatedTee::real);
        fronts.add(new HostileFront(node, nodes.network(), chance.of(node.name())));
      }
      BoundCalls app = new BoundCalls(nodes, holders, chance.of("app"), channels);
      nodes.serving();
      awaitCaughtUp(nodes, holders);
      if (chance.once(0.7)) {
        Machine shell = nodes.add(SimulatedSettings.load(SimulatedChain.settings()));
        shell.equipWith(SimulatedTee::real);
        new KeylessMember(shell, nodes, chance.oneOf(List.of(Disguise.values())), chance.of("lie"));
      }
      for (int phase = 0; phase < PHASES && app.violation().isEmpty(); phase++) {
        nodes.pass(Duration.ofSeconds(20));
        work(nodes, app, calls);
        if (size > 2 && app.violation().isEmpty()) {
          restart(nodes, holders);
        }
      }
      results = app.results();
      if (app.violation().isEmpty()) {
        fronts.forEach(front -> front.setHonest(true));
        nodes.pass(Duration.ofMinutes(3));
        app.checkEverything();
      }
      return app.violation();
    } catch (AssertionError waitedInVain) {
      return Optional.of("progress: the nodes did not open or catch up: " + waitedInVain);
    }
  }

  private void work(QuietNodes nodes, BoundCalls app, int calls) {
    List<CompletableFuture<?>> callers = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      callers.add(app.begin(calls));
    }
    nodes.becomes(() -> callers.stream().allMatch(CompletableFuture::isDone));
    callers.forEach(CompletableFuture::join);
  }

  /** A restart makes a node forget who has proved what, and the kinds of the members. */
  private void restart(QuietNodes nodes, List<Machine> holders) {
    Machine node = chance.oneOf(holders);
    node.kill();
    nodes.pass(Duration.ofSeconds(2));
    node.start();
    awaitCaughtUp(nodes, holders);
  }

  private static void awaitCaughtUp(QuietNodes nodes, List<Machine> holders) {
    nodes.becomes(() -> holders.stream().allMatch(HostileRun::isCaughtUp));
  }

  /** Beside a member that counts as down, a restart needs the records and claims of all others. */
  private static boolean isCaughtUp(Machine node) {
    return node.isOpen()
        && node.node().catchUp().status().isCaughtUp()
        && node.node().claims().counts().isCaughtUp();
  }

  /** Returns how many calls succeeded while the fronts were hostile. */
  long results() {
    return results;
  }

  /** Returns how often the fronts made each move. */
  Map<HostileFront.Move, Long> moves() {
    Map<HostileFront.Move, Long> all = new EnumMap<>(HostileFront.Move.class);
    fronts.forEach(front -> front.moves().forEach((move, n) -> all.merge(move, n, Long::sum)));
    return all;
  }
}
