package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.store.TestStores.recordsOf;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.MasterSecret;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.WriteConcern;
import io.novakms.node.GateState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.simulation.RegisterHistory.Call;
import io.novakms.simulation.RegisterHistory.Kind;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.Stamping;
import io.novakms.store.VectorClock;
import io.novakms.sync.ClaimedKeys.Replicated;
import io.novakms.sync.claim.Condition;
import io.novakms.sync.claim.ConditionalWrite;
import io.novakms.sync.claim.ConditionalWrite.SealedValue;
import io.novakms.sync.claim.Outcome;
import io.novakms.sync.claim.WriteIdentity;
import io.novakms.testing.TestParts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Conditional writes, plain writes and strong reads of many keys, one key after the other, in a
 * cluster whose messages are lost, whose members lose their memory, stand still, are cut off, leave
 * and come back, and whose clocks differ. All of it follows from the seed.
 */
final class RegisterRun {
  private static final AppId APP = AppId.of(2);
  private static final Duration PATIENCE = Duration.ofMinutes(20);
  private static final int MOST_CALLS = 9;

  private final Chance chance;
  private final Timeline timeline;
  private final Process world;
  private final Faults faults;
  private final Network network;
  private final SimulatedChain chain;
  private final AuditLines audit = new AuditLines();
  private final List<Machine> machines = new ArrayList<>();
  private final Map<Integer, SealedValue> values = new HashMap<>();
  private final Map<String, Integer> uids = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private final boolean hasJournal;
  private final boolean changesMembers;
  private long answers;
  private int made;

  RegisterRun(long seed) {
    this.chance = new Chance(seed).of("registers");
    this.timeline = new Timeline(chance.of("order"), new Trace(null));
    timeline.onUncaught((process, thrown) -> violations.add("a task threw " + trace(thrown)));
    this.world = new Process("world", timeline, chance.of("world"), 0);
    this.faults = new Faults(chance.of("faults"));
    this.network =
        new Network(timeline, world, faults, chance.of("network"), chance.oneOf(List.of(1, 5, 40)));
    this.chain = new SimulatedChain(timeline);
    this.hasJournal = chance.once(0.25);
    this.changesMembers = chance.once(0.3);
  }

  /** What is wrong, in words; nothing where one order explains all answers of each key. */
  List<String> run(int keys) {
    within(
        chance.oneOf(List.of(3, 3, 3, 4, 5)),
        () -> {
          for (int i = 0; i < keys && violations.isEmpty(); i++) {
            exercise(new RegisterHistory("key-" + i));
          }
        });
    return violations;
  }

  /**
   * Has {@code writers} create the same key at once at three nodes, of which one is killed
   * meanwhile where {@code kills} is true, and reads it at last.
   *
   * @return a history of each of {@code keys} keys, one after the other
   */
  List<RegisterHistory> race(int keys, int writers, boolean kills) {
    List<RegisterHistory> histories = new ArrayList<>();
    within(
        3,
        () -> {
          for (int i = 0; i < keys; i++) {
            RegisterHistory history = new RegisterHistory("raced-" + i);
            histories.add(history);
            for (int writer = 0; writer < writers; writer++) {
              create(history, machines.get(writer % machines.size()));
            }
            Machine victim = machines.get(i % machines.size());
            if (kills) {
              world.after(Duration.ofMillis(chance.below(100)), victim::kill);
            }
            timeline.run(Duration.ofSeconds(4));
            heal();
            becomes(
                history.key() + " can be read", () -> readAtLast(history, chance.oneOf(machines)));
          }
        });
    return histories;
  }

  /** What is wrong once the store of a node was that of another secret for a moment. */
  List<String> changeSecret() {
    within(
        3,
        () -> {
          Machine machine = machines.get(0);
          byte[] other = new byte[32];
          other[0] = 1;
          SecretHash hash = MasterSecret.of(other).hash();
          machine.process().execute(() -> machine.node().store().switchTo(hash));
          timeline.run(Duration.ofSeconds(30));
          becomes("all are well under the former secret", this::isWell);
        });
    return violations;
  }

  private void create(RegisterHistory history, Machine machine) {
    Call call = history.add(new Call(Kind.SWAP, ++made, 0, false, timeline.now()));
    machine.process().execute(() -> answer(history, machine, call));
  }

  /** Does {@code work} in a cluster of {@code nodes} that is well. */
  private void within(int nodes, Runnable work) {
    SimulatedProvider[] providers = {
      new SimulatedProvider(chain, timeline, world, faults, chance.of("provider"))
    };
    AppClient app = new AppClient(1, timeline, network, chance.of("app"));
    chain.app(APP, app.tee().wallet(), app.tee().publicKey());
    for (int i = 1; i <= nodes; i++) {
      KmsConfig config = settings(i);
      Machine machine =
          new Machine(
              i, config, config, timeline, network, providers, audit, chance.of("node " + i), 50);
      machines.add(machine);
      chain.join(machine.wallet(), machine.keys().envelopeKeys().publicKey(), machine.url());
      machine.start();
    }
    try {
      becomes("all are well at first", this::isWell);
      work.run();
    } finally {
      machines.stream().filter(Machine::isRunning).forEach(machine -> machine.process().kill());
      world.kill();
      timeline.run(Duration.ofSeconds(1));
      timeline.close();
      audit.close();
    }
  }

  private static String trace(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  /** How many operations were answered. */
  long answers() {
    return answers;
  }

  private KmsConfig settings(int number) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("NODE_URL", "http://chain-1:8545");
    settings.put("NOVA_APP_REGISTRY_ADDRESS", SimulatedChain.REGISTRY.address());
    settings.put("KMS_REGISTRY_ADDRESS", SimulatedChain.KMS_REGISTRY.address());
    settings.put("KMS_APP_ID", SimulatedChain.KMS.toString());
    settings.put("KMS_BOOTSTRAP", number == 1 ? "generate" : "wait");
    settings.put("KMS_NODE_TICK_SECONDS", "5");
    settings.put("SYNC_INTERVAL_SECONDS", "10");
    settings.put("KMS_ALLOW_PRIVATE_PEERS", "true");
    if (!hasJournal) {
      settings.putAll(NO_JOURNAL);
    }
    return SimulatedSettings.load(settings);
  }

  private boolean isWell() {
    return machines.stream().allMatch(this::isWell);
  }

  private boolean isWell(Machine machine) {
    return machine.isOpen()
        && machine.node().catchUp().status().isCaughtUp()
        && machine.node().claims().counts().isCaughtUp()
        && machine.node().claims().unable().isEmpty();
  }

  /** Some operations on one key at once, while things go wrong; then all has to be well again. */
  private void exercise(RegisterHistory history) {
    Chance own = chance.of(history.key());
    boolean isCalm = own.once(0.2);
    if (!isCalm) {
      faults.set(Faults.Kind.MESSAGE_LOST, own.oneOf(List.of(0.0, 0.05, 0.25)));
      faults.set(Faults.Kind.ANSWER_LOST, own.oneOf(List.of(0.0, 0.05, 0.25)));
      faults.set(Faults.Kind.MESSAGE_DOUBLED, own.oneOf(List.of(0.0, 0.1)));
      faults.set(Faults.Kind.MESSAGE_DELAYED, own.oneOf(List.of(0.0, 0.0, 0.05)));
      machines.forEach(
          machine ->
              machine
                  .clock()
                  .setOffset(Duration.ofMillis(own.oneOf(List.of(0, 0, 30, 900, 4_000, 15_000)))));
    }
    List<Kind> kinds =
        own.oneOf(
            List.of(
                List.of(Kind.SWAP),
                List.of(Kind.SWAP, Kind.READ),
                List.of(Kind.SWAP, Kind.SWAP, Kind.REMOVE, Kind.READ),
                List.of(Kind.SWAP, Kind.PUT),
                List.of(Kind.SWAP, Kind.PUT, Kind.DELETE, Kind.READ)));
    int calls = own.between(2, MOST_CALLS);
    double paceMs = own.oneOf(List.of(2, 20, 400, 1500));
    long at = 0;
    for (int i = 0; i < calls; i++) {
      Machine machine = own.oneOf(machines);
      at += (long) (own.unit() * 2 * paceMs);
      world.after(Duration.ofMillis(at), () -> call(history, machine, kinds, own));
      if (own.once(0.5)) {
        Machine other = own.oneOf(machines);
        world.after(Duration.ofMillis(at + own.below(300)), () -> look(history, other));
      }
    }
    long span = at + 500;
    for (int i = own.below(isCalm ? 1 : 4); i > 0; i--) {
      world.after(Duration.ofMillis(own.below((int) span)), () -> disturb(own));
    }
    timeline.run(Duration.ofMillis(span + 4_000));
    heal();
    // Two members that were there are asked last, so that one order has to explain them, too.
    becomes(history.key() + " can be read", () -> readAtLast(history, own.oneOf(machines)));
    becomes(history.key() + " can be read", () -> readAtLast(history, own.oneOf(machines)));
    answers += history.calls().stream().filter(call -> call.answered < Long.MAX_VALUE).count();
    if (!history.isExplained()) {
      violations.add("no order explains " + history);
    }
  }

  private void heal() {
    for (Faults.Kind kind : Faults.Kind.values()) {
      faults.set(kind, 0);
    }
    network.mendAll();
    machines.forEach(machine -> machine.clock().setOffset(Duration.ZERO));
    machines.stream()
        .filter(machine -> !chain.members().contains(machine.wallet()))
        .forEach(machine -> chain.comeBack(machine.wallet()));
    machines.stream().filter(machine -> !machine.isRunning()).forEach(Machine::start);
    becomes("all are well again", this::isWell);
  }

  private void disturb(Chance own) {
    Machine machine = own.oneOf(machines);
    int most = (machines.size() - 1) / 2;
    boolean isSpare = machines.stream().filter(one -> !isWell(one)).count() < most;
    int what = own.below(changesMembers ? 5 : 4);
    if (what == 0 && isSpare && machine.isRunning()) {
      machine.kill();
      world.after(
          Duration.ofMillis(own.between(200, 3_000)),
          () -> {
            if (!machine.isRunning()) {
              machine.start();
            }
          });
    } else if (what == 1 && machine.isRunning()) {
      machine.process().pause(Duration.ofMillis(own.between(50, 4_000)));
    } else if (what == 2) {
      network.cut(new Network.Link(machine.name(), own.oneOf(machines).name()));
    } else if (what == 3) {
      machines.forEach(
          other -> {
            network.cut(new Network.Link(machine.name(), other.name()));
            network.cut(new Network.Link(other.name(), machine.name()));
          });
      world.after(Duration.ofMillis(own.between(100, 3_000)), network::mendAll);
    } else if (what == 4 && isSpare && chain.members().size() == machines.size()) {
      chain.leave(machine.wallet());
    }
  }

  private void call(RegisterHistory history, Machine machine, List<Kind> kinds, Chance own) {
    if (!machine.isOpen()) {
      return;
    }
    Kind kind = own.oneOf(kinds);
    List<Call> before = history.calls();
    List<Integer> known = new ArrayList<>(List.of(0, 0));
    before.stream()
        .filter(call -> call.kind == Kind.SWAP || call.kind == Kind.PUT)
        .forEach(call -> known.add(call.uid));
    int expected = kind == Kind.SWAP || kind == Kind.REMOVE ? own.oneOf(known) : 0;
    if (kind == Kind.REMOVE && expected == 0) {
      return;
    }
    Optional<Call> again =
        before.stream()
            .filter(call -> call.kind == Kind.SWAP && call.answer == RegisterHistory.UNKNOWN)
            .filter(call -> own.once(0.5))
            .findFirst();
    boolean repeats = kind == Kind.SWAP && again.isPresent();
    int uid = kind == Kind.READ ? 0 : repeats ? again.get().uid : ++made;
    boolean expires = !repeats && kind == Kind.SWAP && own.once(0.1);
    Call call =
        history.add(
            new Call(
                kind, uid, repeats ? again.get().expected : expected, expires, timeline.now()));
    if (machine.node().gate().state() instanceof GateState.Serving open && uid != 0) {
      // Before another operation can expect it.
      value(machine, open.secret(), call);
    }
    machine.process().execute(() -> answer(history, machine, call));
  }

  private void answer(RegisterHistory history, Machine machine, Call call) {
    try {
      call.answered(ask(history.key(), machine, call), timeline.now());
    } catch (KmsException e) {
      // 503: it may have happened, or happen later.
      call.answered(RegisterHistory.UNKNOWN, timeline.now());
    }
  }

  private int ask(String key, Machine machine, Call call) {
    if (!(machine.node().gate().state() instanceof GateState.Serving open)) {
      return RegisterHistory.UNKNOWN;
    }
    VerifiedSecret secret = open.secret();
    RecordsUnderSecret stored = machine.node().store().under(secret.hash());
    switch (call.kind) {
      case READ:
        return uid(machine.node().claims().read(secret, APP, key));
      case PUT:
        return plain(
            machine,
            key,
            call,
            () ->
                Optional.of(
                    stored.put(
                        APP, key, value(machine, secret, call).ciphertext(), 0, Stamping.ANY)));
      case DELETE:
        return plain(machine, key, call, () -> stored.delete(APP, key, Stamping.ANY));
      default:
        return conditional(machine, secret, key, call);
    }
  }

  private int plain(
      Machine machine,
      String key,
      Call call,
      java.util.function.Supplier<Optional<DataRecord>> store) {
    Optional<Replicated> done =
        TestParts.write(machine.node().writes(), APP, key, WriteConcern.MAJORITY, store);
    if (done.isEmpty()) {
      // Nothing to delete here: that says nothing of the others.
      return RegisterHistory.UNKNOWN;
    }
    call.written = Optional.of(done.get().record());
    return RegisterHistory.DONE;
  }

  private int conditional(Machine machine, VerifiedSecret secret, String key, Call call) {
    Condition condition =
        call.expected == 0
            ? Condition.ABSENT
            : Condition.version(version(values.get(call.expected)));
    Optional<SealedValue> value =
        call.kind == Kind.SWAP ? Optional.of(value(machine, secret, call)) : Optional.empty();
    Outcome outcome =
        machine
            .node()
            .claims()
            .write(
                secret,
                new ConditionalWrite(
                    APP,
                    key,
                    condition,
                    value,
                    Optional.of("request " + call.uid),
                    WriteConcern.MAJORITY,
                    new WriteIdentity("", true, Optional.empty(), Optional.empty(), 0)));
    if (outcome instanceof Outcome.Refused) {
      // It describes the key at the time of an earlier attempt, which is a call of its own here.
      return RegisterHistory.UNKNOWN;
    }
    return outcome instanceof Outcome.Conflict conflict
        ? uid(conflict.present())
        : RegisterHistory.DONE;
  }

  private SealedValue value(Machine machine, VerifiedSecret secret, Call call) {
    return values.computeIfAbsent(
        call.uid,
        uid -> {
          byte[] plain = ByteBuffer.allocate(Integer.BYTES).putInt(uid).array();
          byte[] sealed = machine.node().values().seal(secret.keys().dataKey(APP), plain);
          SealedValue value = new SealedValue(sealed, call.expires ? 2_000 : 0);
          uids.put(version(value), uid);
          return value;
        });
  }

  private static String version(SealedValue value) {
    return value == null
        ? "none"
        : new DataRecord("key", value.ciphertext(), VectorClock.EMPTY, 0, 0).valueVersion();
  }

  private int uid(Optional<DataRecord> record) {
    return record.map(found -> uids.get(found.valueVersion())).orElse(0);
  }

  /** A plain read: answered from the local copy. */
  private void look(RegisterHistory history, Machine machine) {
    if (machine.isOpen()) {
      machine
          .process()
          .execute(
              () -> {
                int uid = uid(recordsOf(machine.node().store()).get(APP, history.key()));
                if (uid != 0) {
                  history.shown(uid, timeline.now());
                }
              });
    }
  }

  private boolean readAtLast(RegisterHistory history, Machine machine) {
    Call call = new Call(Kind.READ, 0, 0, false, timeline.now());
    boolean[] done = {false};
    machine
        .process()
        .execute(
            () -> {
              try {
                call.answered(ask(history.key(), machine, call), timeline.now());
                done[0] = call.answer != RegisterHistory.UNKNOWN;
              } catch (KmsException e) {
                timeline.trace(machine.name() + " can't read: " + e.getMessage());
              }
            });
    timeline.run(Duration.ofSeconds(4));
    if (done[0]) {
      history.add(call);
    }
    return done[0];
  }

  private void becomes(String what, BooleanSupplier condition) {
    Duration step = Duration.ofMillis(500);
    for (Duration past = Duration.ZERO; !condition.getAsBoolean(); past = past.plus(step)) {
      if (past.compareTo(PATIENCE) > 0) {
        violations.add("never: " + what + "; " + states());
        return;
      }
      timeline.run(step);
    }
  }

  private String states() {
    return machines.stream()
        .map(
            machine ->
                machine.name()
                    + " "
                    + machine.node().gate().state()
                    + " "
                    + machine.node().catchUp().status()
                    + " "
                    + machine.node().claims().counts())
        .toList()
        .toString();
  }
}
