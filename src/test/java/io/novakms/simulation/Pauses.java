package io.novakms.simulation;

import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.simulation.ServiceProbe.Call;
import io.novakms.simulation.ServiceProbe.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * The part of a run in which the faults pause while a minority stays down or cut off. Between the
 * pauses, the other members crash or stop during calls, and start again. Each pause checks the
 * promise {@code majority}: a majority with whole journals serves every kind of call, and each
 * node's verdict agrees with what an app gets there.
 */
final class Pauses {
  private static final int RESTART_ROUNDS = 2;
  private static final Duration STEP = Duration.ofMillis(500);

  private final Cluster cluster;
  private final Timeline timeline;
  private final Network network;
  private final ServiceProbe probe;
  private final Chance chance;
  private final MajorityPromise promise;
  private final Duration tick;
  private final List<Machine> connected = new ArrayList<>();
  private long owedCalls;

  private record Check(Call call, Machine node) {}

  /** A refusal that breaks the promise, or else a verdict that differs from the reply. */
  private record Wrong(boolean isRefusal, String what) {}

  Pauses(Cluster cluster, Timeline timeline, Network network, AppClient app, Chance chance) {
    this.cluster = cluster;
    this.timeline = timeline;
    this.network = network;
    this.probe = new ServiceProbe(app);
    this.chance = chance;
    this.promise = new MajorityPromise(cluster);
    this.tick = Duration.ofSeconds(cluster.plan().tickSeconds());
  }

  /**
   * Plays all pauses, and leaves the minority as it is.
   *
   * @param recovery how long the earlier faults may have effects, such as a clock that was ahead
   */
  void run(Duration recovery) {
    loseMinority();
    connected.stream().filter(machine -> !machine.isRunning()).forEach(Machine::start);
    boolean holds = pause(recovery, recovery);
    for (int round = 0; holds && round < RESTART_ROUNDS; round++) {
      promise.noteHealed();
      restartSome();
      holds = pause(recovery, Duration.ZERO);
    }
  }

  /** Returns the number of calls to which the promise applied. */
  long owedCalls() {
    return owedCalls;
  }

  /** Members that are down stay down, as far as they are a minority, and others join them. */
  private void loseMinority() {
    connected.clear();
    connected.addAll(cluster.machines());
    int most = (connected.size() - 1) / 2;
    promise.forgetHealed();
    promise.noteHealed();
    for (int left = chance.once(0.8) ? most : chance.between(0, most); left > 0; left--) {
      List<Machine> down = connected.stream().filter(machine -> !machine.isRunning()).toList();
      Machine lost = chance.oneOf(down.isEmpty() ? connected : down);
      connected.remove(lost);
      cluster.trace(lost.name() + " stays away");
      cluster.disturbances().keepDown(lost);
      if (lost.isRunning() && keepJournals() && chance.once(0.6)) {
        lost.kill();
        cluster.memoryLost();
      }
      for (Machine other : connected) {
        network.cut(new Network.Link(lost.name(), other.name()));
        network.cut(new Network.Link(other.name(), lost.name()));
      }
    }
  }

  /** Without journals, one member at most restarts, so that no acknowledged write is lost. */
  private void restartSome() {
    List<Machine> open = connected.stream().filter(Machine::isOpen).toList();
    List<Machine> struck = new ArrayList<>(open);
    if (!keepJournals()) {
      struck.retainAll(cluster.disturbances().restartable());
    }
    if (struck.isEmpty()) {
      return;
    }
    Machine first = chance.oneOf(struck);
    struck.removeIf(machine -> machine != first && !(keepJournals() && chance.once(0.5)));
    long begun = cluster.now();
    for (Call call : List.of(Call.WRITE, Call.CONDITIONAL_WRITE, Call.PAYMENT)) {
      Machine node = chance.oneOf(open);
      probe.client().process().execute(() -> probe.make(call, node));
    }
    for (Machine machine : struck) {
      // A claim takes a few round trips, and the crash should fall into any of them.
      timeline.run(Duration.ofNanos((long) (chance.unit() * 12e6 * cluster.plan().latencyMs())));
      cluster.disturbances().end(machine, anyEnd(), Duration.ofSeconds(chance.between(1, 30)));
    }
    await(() -> struck.stream().allMatch(one -> one.startedAfter(begun)), Disturbances.LONGEST);
  }

  private Faults.Kind anyEnd() {
    return chance.oneOf(List.of(Faults.Kind.KILL, Faults.Kind.POWER_CUT, Faults.Kind.STOP));
  }

  private boolean keepJournals() {
    return cluster.machines().stream().allMatch(Machine::keepsJournal);
  }

  /**
   * Makes all calls two ticks after the nodes have opened, and returns whether the promise held.
   *
   * @param patience for how long refused calls are repeated
   */
  private boolean pause(Duration opening, Duration patience) {
    await(() -> connected.stream().allMatch(Machine::isOpen), opening);
    timeline.run(tick.multipliedBy(2));
    cluster.trace("the faults pause");
    List<Check> checks = new ArrayList<>();
    for (Machine node : cluster.machines()) {
      List.of(Call.values()).forEach(call -> checks.add(new Check(call, node)));
    }
    // The connected members come first, because the others' calls wait for time-outs.
    checks.sort(
        Comparator.comparing((Check check) -> !connected.contains(check.node()))
            .thenComparing(Check::call));
    long refusalsEnd = cluster.now() + patience.toNanos();
    // A verdict uses the other members' last responses to a probe.
    Duration probeAge = connected.getFirst().node().config().peers().cacheTtl();
    long verdictsEnd = refusalsEnd + probeAge.toNanos();
    long begun = cluster.now();
    List<Wrong> wrong = make(checks);
    while (!wrong.isEmpty()
        && begun < (wrong.stream().anyMatch(Wrong::isRefusal) ? refusalsEnd : verdictsEnd)) {
      timeline.run(tick);
      begun = cluster.now();
      wrong = make(checks);
    }
    boolean isRefused = wrong.stream().anyMatch(Wrong::isRefusal);
    wrong.stream()
        .filter(one -> one.isRefusal() == isRefused)
        .forEach(one -> cluster.broken(isRefused ? "majority" : "verdict", one.what()));
    return !isRefused;
  }

  /** Removes the checks that pass, and returns what is wrong in the others. */
  private List<Wrong> make(List<Check> checks) {
    List<Wrong> wrong = new ArrayList<>();
    AtomicBoolean isDone = new AtomicBoolean();
    probe
        .client()
        .process()
        .execute(
            () -> {
              for (Check check : List.copyOf(checks)) {
                wrongIn(check).ifPresentOrElse(wrong::add, () -> checks.remove(check));
              }
              isDone.set(true);
            });
    // Every call has a time-out.
    while (!isDone.get()) {
      timeline.run(STEP);
    }
    return wrong;
  }

  private Optional<Wrong> wrongIn(Check check) {
    Machine node = check.node();
    if (!node.isRunning()) {
      return Optional.empty();
    }
    boolean isOwed = promise.owingService(connected).contains(node);
    Outcome outcome = probe.make(check.call(), node);
    String what = check.call() + " at " + node.name() + " gets " + outcome;
    owedCalls += isOwed ? 1 : 0;
    cluster.trace((isOwed ? "owed " : "") + what);
    if (isOwed && !outcome.isServed()) {
      return Optional.of(new Wrong(true, what + ", although a majority runs with whole journals"));
    }
    // The verdict on reads is about values. An absence needs a majority under any write concern.
    boolean isAbsence = check.call() == Call.READ && !probe.isStoredAt(node);
    // A verdict believes what the members say of themselves.
    return outcome.agreesWithVerdict() || isAbsence || cluster.plan().hasLiar()
        ? Optional.empty()
        : Optional.of(
            new Wrong(
                false,
                what
                    + ", although its verdict is "
                    + outcome.after().map(Refusal::why).orElse("served")));
  }

  private void await(BooleanSupplier condition, Duration within) {
    long deadline = cluster.now() + within.toNanos();
    while (!condition.getAsBoolean() && cluster.now() < deadline) {
      timeline.run(STEP);
    }
  }
}
