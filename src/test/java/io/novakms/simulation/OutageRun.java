package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * One outage of the chain, drawn from a seed. Providers stall, flap and return at single nodes,
 * nodes crash, and an instance is revoked. After each step every instance calls every node, and
 * {@link OutagePromises} judges the responses.
 */
final class OutageRun implements AutoCloseable {
  private static final Duration FOREVER = Duration.ofDays(1);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MAX_BLOCK_AGE = Duration.ofSeconds(60);
  private static final int STEPS = 9;

  private final Chance chance;
  private final ChangingCluster cluster;
  private final List<Machine> nodes;
  private final List<AppClient> apps = new ArrayList<>();
  private final OutagePromises promises;
  private final Set<Step> steps = EnumSet.noneOf(Step.class);

  /** What happens before or during the outage. */
  enum Step {
    /** Before the outage, one host hides a revocation from its node. */
    HIDE,
    /** The outage begins at one node with a provider that stays at one block. */
    STALL,
    /** A provider answers one tick, and no request for a permission. */
    TICK_ONLY,
    /** A provider answers a few requests. */
    FLAP,
    /** One provider works for a while. */
    RETURN,
    CRASH,
    REVOKE
  }

  OutageRun(long seed) {
    this.chance = new Chance(seed).of("outage");
    Duration grace = Duration.ofSeconds(chance.once(0.25) ? 300 : 3_600);
    Map<String, String> settings = new HashMap<>();
    settings.put("KMS_CHAIN_GRACE_SECONDS", Long.toString(grace.toSeconds()));
    settings.put("CHAIN_MAX_AGE_SECONDS", Long.toString(MAX_BLOCK_AGE.toSeconds()));
    if (!chance.once(0.5)) {
      settings.putAll(NO_JOURNAL);
    }
    this.cluster = new ChangingCluster(seed, chance.once(0.2) ? 5 : 3, settings);
    this.nodes = cluster.machines();
    apps.addAll(List.of(cluster.app(), cluster.nodes().app()));
    this.promises = new OutagePromises(nodes, apps.get(1), grace, cluster.nodes()::now);
  }

  /** Plays the outage, and returns the judge of its responses. */
  OutagePromises run() {
    pass(SimulatedChain.BLOCK.multipliedBy(2));
    // Each instance sticks to one node, as clients do.
    apps.forEach(app -> DataCalls.ok(await(derive(app, chance.oneOf(nodes)))));
    pass(seconds(10, 90));
    if (chance.once(0.25)) {
      hideARevocation(chance.oneOf(nodes));
    }
    beginOutage();
    callAll();
    for (int i = 0; i < STEPS; i++) {
      take(draw(), chance.oneOf(nodes));
      pass(chance.once(0.3) ? seconds(0, 20) : seconds(30, 50));
      callAll();
    }
    return promises;
  }

  /** Returns the kinds of step that were taken. */
  Set<Step> steps() {
    return steps;
  }

  private Step draw() {
    return chance.oneOf(
        List.of(
            Step.TICK_ONLY,
            Step.TICK_ONLY,
            Step.FLAP,
            Step.FLAP,
            Step.RETURN,
            Step.CRASH,
            Step.REVOKE));
  }

  private void hideARevocation(Machine node) {
    steps.add(Step.HIDE);
    boolean letsTicksRead = chance.once(0.5);
    provider(node).silence(now() + FOREVER.toNanos());
    provider(node).letThrough(request -> letsTicksRead && !asksForPermission(request));
    promises.cutOff(node);
    revoke();
    pass(seconds(100, 160));
    callAll();
    provider(node).letThrough(request -> false);
  }

  private void beginOutage() {
    promises.outageBegins();
    Machine stalled = chance.once(0.3) ? chance.oneOf(promises.reading()) : null;
    for (Machine node : nodes) {
      provider(node).resetConnections(chance.once(0.5));
      if (node != stalled) {
        cutOff(node);
      }
    }
    if (stalled != null) {
      steps.add(Step.STALL);
      cluster.stall(stalled, FOREVER);
      pass(MAX_BLOCK_AGE.plus(SimulatedChain.BLOCK));
      promises.cutOff(stalled);
    }
    pass(seconds(30, 60));
  }

  private void take(Step step, Machine node) {
    steps.add(step);
    switch (step) {
      case TICK_ONLY -> answerOneTick(node);
      case FLAP -> answerSomeRequests(node, chance.between(1, 12));
      case RETURN -> returnForAWhile(node);
      case CRASH -> crash(node);
      default -> revoke();
    }
  }

  private void answerOneTick(Machine node) {
    Object before = node.node().peers().current();
    provider(node)
        .letThrough(
            request -> node.node().peers().current() == before && !asksForPermission(request));
    for (int waited = 0; waited < 40 && node.node().peers().current() == before; waited++) {
      pass(SECOND);
    }
    provider(node).letThrough(request -> false);
    promises.ticked();
  }

  private void answerSomeRequests(Machine node, int count) {
    int[] left = {count};
    provider(node).letThrough(request -> left[0]-- > 0);
    for (int waited = 0; waited < 40 && left[0] > 0; waited++) {
      pass(SECOND);
    }
    provider(node).letThrough(request -> false);
    promises.cutOff(node);
  }

  private void returnForAWhile(Machine node) {
    cluster.stall(node, Duration.ZERO);
    provider(node).silence(0);
    promises.reads(node);
    pass(seconds(20, 150));
    callAll();
    cutOff(node);
  }

  private void crash(Machine node) {
    if (node.isRunning()) {
      node.kill();
    }
    promises.crashed(node);
    if (chance.once(0.6)) {
      node.start();
    }
  }

  private void revoke() {
    cluster.nodes().chain().leave(apps.get(1).tee().wallet());
    promises.revoked();
  }

  private void cutOff(Machine node) {
    provider(node).silence(now() + FOREVER.toNanos());
    if (promises.reading().contains(node)) {
      promises.cutOff(node);
    }
  }

  private boolean asksForPermission(String request) {
    return apps.stream()
        .anyMatch(app -> request.contains(app.tee().wallet().address().substring(2)));
  }

  private void callAll() {
    long sentAt = now();
    Map<AppClient, Map<Machine, CompletableFuture<Reply>>> calls = new LinkedHashMap<>();
    for (AppClient app : apps) {
      calls.put(app, new LinkedHashMap<>());
      nodes.stream()
          .filter(Machine::isRunning)
          .forEach(node -> calls.get(app).put(node, derive(app, node)));
    }
    calls.forEach(
        (app, replies) ->
            promises.judge(
                app,
                replies.keySet().stream().filter(node -> await(replies.get(node)).isOk()).toList(),
                sentAt));
  }

  private CompletableFuture<Reply> derive(AppClient app, Machine node) {
    return cluster
        .nodes()
        .begin(
            app.process(),
            Duration.ZERO,
            () ->
                app.call(
                    node,
                    "POST",
                    "/kms/derive",
                    JsonNodeFactory.instance.objectNode().put("path", "disk")));
  }

  private Reply await(CompletableFuture<Reply> reply) {
    while (!reply.isDone()) {
      pass(SECOND);
    }
    return reply.join();
  }

  private void pass(Duration time) {
    for (long second = 0; second < time.toSeconds(); second++) {
      cluster.pass(SECOND);
      promises.watch();
    }
  }

  private Duration seconds(int min, int max) {
    return Duration.ofSeconds(chance.between(min, max));
  }

  private SimulatedProvider provider(Machine node) {
    return cluster.nodes().provider(nodes.indexOf(node) + 1);
  }

  private long now() {
    return cluster.nodes().now();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
