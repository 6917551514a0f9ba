package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.model.AppId;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.node.GateState;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.StoreStats;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One run: a cluster, its apps, its faults, and the promises that are held against what happens.
 */
final class Cluster implements LegacyMember.Surroundings {
  private static final Duration MONITORED = Duration.ofSeconds(10);
  private static final int MOST_VIOLATIONS = 5;

  /** The number of the instance that calls in the pauses, which owns an app of its own. */
  private static final int PROBE = 11;

  private final Plan plan;
  private final Promises promises;
  private final Chance chance;
  private final Timeline timeline;
  private final Process world;
  private final Faults faults;
  private final Network network;
  private final SimulatedChain chain;
  private final SimulatedProvider[] providers;
  private final List<Machine> machines = new ArrayList<>();
  private final List<AppWork> apps = new ArrayList<>();
  private final History history;
  private final List<LegacyMember> legacy = new ArrayList<>();
  private final List<Runnable> legacyEnds = new ArrayList<>();
  private final Map<String, AppId> derived = new TreeMap<>();
  private final List<Violation> violations = new ArrayList<>();
  private final MistypedRecords records;
  private final Disturbances disturbances;
  private final Accidents accidents;
  private final DiskFaults diskFaults;
  private final AppClient probe;
  private final Pauses pauses;
  private final Duration lease;
  private final Watch watch = new Watch(this);
  private final NativeRuns releases = new NativeRuns(this);
  private final Set<UUID> memories = new HashSet<>();
  private final AuditLines audit = new AuditLines();
  private long operations;
  private long misses;
  private Duration betweenPauses = Duration.ofMinutes(30);

  /** The cluster of {@code plan} at its beginning; what happens goes to {@code trace}. */
  Cluster(Plan plan, Promises promises, Trace trace) {
    this.plan = plan;
    this.promises = promises;
    this.history = new History(plan.skew(), plan.forgetsDeletions());
    this.chance = new Chance(plan.seed()).of("run");
    this.timeline = new Timeline(chance.of("order"), trace);
    timeline.onUncaught(this::uncaught);
    this.world = new Process("world", timeline, chance.of("world"), 0);
    this.faults = new Faults(chance.of("faults"));
    plan.rates().forEach(faults::set);
    this.network = new Network(timeline, world, faults, chance.of("network"), plan.latencyMs());
    this.chain = new SimulatedChain(timeline, plan.blockInterval());
    this.providers = new SimulatedProvider[plan.providers()];
    for (int i = 0; i < providers.length; i++) {
      providers[i] =
          new SimulatedProvider(chain, timeline, world, faults, chance.of("provider " + i));
      // On a fast chain, even healthy providers are at different heads.
      providers[i].lag(plan.blockInterval().equals(SimulatedChain.FAST_BLOCK) ? i : 0);
    }
    this.lease = settings(1, false).tick().lease();
    for (int i = 1; i <= plan.nodes(); i++) {
      machines.add(
          new Machine(
              i,
              settings(i, false),
              settings(i, true),
              timeline,
              network,
              providers,
              audit,
              chance.of("node " + i),
              plan.slowness()));
    }
    if (plan.deployed()) {
      legacy.add(new LegacyMember(91, this, timeline, network, chance.of("deployed")));
    }
    for (int i = 0; i < NativeRuns.natives(plan); i++) {
      legacy.add(new LegacyMember(81 + i, this, timeline, network, chance.of("native " + i)));
    }
    if (plan.hasLiar()) {
      legacy.add(new LegacyMember(92, this, timeline, network, chance.of("liar")));
    }
    for (int i = 1; i <= plan.apps(); i++) {
      AppClient client = new AppClient(i, timeline, network, chance.of("app " + i));
      apps.add(new AppWork(client, this, history, chance.of("work " + i), plan.think()));
    }
    this.disturbances =
        new Disturbances(plan, this, faults, network, chain, providers, world, chance.of("events"));
    this.accidents = new Accidents(this, faults, world, chance.of("accidents"));
    this.diskFaults = new DiskFaults(this, faults, world, chance.of("disks"));
    this.records = new MistypedRecords(chain, world, chance.of("records"));
    this.probe = new AppClient(PROBE, timeline, network, chance.of("probe"));
    this.pauses = new Pauses(this, timeline, network, probe, chance.of("pauses"));
    machines.forEach(machine -> machine.onTaken(disturbances::answered));
  }

  /** Makes all apps call in channels, and returns this cluster. */
  Cluster inChannels() {
    apps.forEach(app -> app.client().useChannels());
    return this;
  }

  /** Lets the faults pause whenever they have struck for {@code time}, and returns this cluster. */
  Cluster pausingAfter(Duration time) {
    betweenPauses = time;
    return this;
  }

  /** Lets the owner reset the hash a second before the faults end, and returns this cluster. */
  Cluster withLateReset() {
    world.after(plan.time().minusSeconds(1), disturbances::reset);
    return this;
  }

  /**
   * The settings of a node, as they are at first, or as an upgrade changes them. One upgrade in
   * three begins, or ends, keeping a journal.
   */
  private KmsConfig settings(int number, boolean upgraded) {
    boolean journal = plan.journal() != (upgraded && plan.seed() % 3 == 0);
    int sync = upgraded ? Plan.LONG_SYNC_SECONDS - plan.syncSeconds() + 10 : plan.syncSeconds();
    int batch = upgraded ? 7 : plan.batch();
    Map<String, String> settings = SimulatedChain.settings();
    List<String> providers = new ArrayList<>();
    for (int i = 1; i <= plan.providers(); i++) {
      providers.add("http://chain-" + i + ":8545");
    }
    settings.put("NODE_URL", String.join(",", providers));
    settings.put("KMS_CHAIN_GRACE_SECONDS", Long.toString(plan.grace().toSeconds()));
    settings.put("KMS_BOOTSTRAP", number == 1 ? "generate" : "wait");
    settings.put("KMS_NODE_TICK_SECONDS", Integer.toString(plan.tickSeconds()));
    settings.put("SYNC_INTERVAL_SECONDS", Integer.toString(sync));
    settings.put("KMS_WRITE_CONCERN", plan.writeConcern().word());
    if (plan.forgetsDeletions()) {
      settings.put("TOMBSTONE_RETENTION_MS", Long.toString(Plan.SHORT_RETENTION.toMillis()));
    }
    if (plan.hasSmallStore()) {
      settings.put("KMS_MAX_STORE_BYTES", Integer.toString(8 * plan.appBytes()));
    }
    settings.put("SYNC_BATCH_SIZE", Integer.toString(batch));
    settings.put("MAX_APP_STORAGE_BYTES", Integer.toString(plan.appBytes()));
    settings.put("MAX_KV_VALUE_SIZE_BYTES", NativeRuns.areOn() ? "1048576" : "1024");
    if (!journal) {
      settings.putAll(NO_JOURNAL);
    }
    settings.put("NONCE_RATE_LIMIT_PER_MINUTE", "600");
    settings.put("RATE_LIMIT_PER_MINUTE", "600");
    return SimulatedSettings.load(settings);
  }

  /** What came of a run. */
  record Result(
      List<Violation> violations,
      String digest,
      long operations,
      long done,
      long lost,
      long misses,
      long owedCalls,
      Map<Faults.Kind, Long> faults,
      Duration time) {}

  /** Runs it from its beginning to its end. */
  Result run() {
    try {
      for (Machine machine : machines) {
        chain.join(
            machine.wallet(),
            machine.keys().envelopeKeys().publicKey(),
            records.typed(machine.url()));
        machine.clock().setOffset(offset());
        world.after(Duration.ofMillis(chance.below(20_000)), machine::start);
      }
      for (LegacyMember member : legacy) {
        chain.join(member.tee().wallet(), member.tee().publicKey(), member.url());
      }
      for (AppWork app : apps) {
        chain.app(app.client().app(), app.client().tee().wallet(), app.client().tee().publicKey());
        world.after(Duration.ofSeconds(60), app::begin);
      }
      chain.app(probe.app(), probe.tee().wallet(), probe.tee().publicKey());
      world.after(
          Duration.ofSeconds(60), new BudgetWork(apps.get(0), this, chance.of("payments"))::begin);
      if (NativeRuns.areOn()) {
        world.after(Duration.ofSeconds(60), new MixedWork(apps.get(0), this)::begin);
      }
      new BackupWork(this, history, world, apps.get(0)::isOver).begin();
      world.after(Duration.ofSeconds(90), disturbances::begin);
      world.after(Duration.ofSeconds(90), accidents::begin);
      if (DiskFaults.isPartOf(plan)) {
        world.after(Duration.ofSeconds(90), diskFaults::begin);
      }
      if (!NativeRuns.areOn()) {
        // A member that nothing can be sent to leaves misses undecided for as long as that lasts.
        records.begin(machines);
      }
      world.after(MONITORED, this::monitor);
      Duration left = plan.time();
      for (; left.compareTo(betweenPauses) > 0; left = left.minus(betweenPauses)) {
        timeline.run(betweenPauses);
        pause();
      }
      timeline.run(left);
      end();
    } finally {
      machines.stream().filter(Machine::isRunning).forEach(machine -> machine.process().kill());
      accidents.stopClone();
      apps.forEach(app -> app.client().process().kill());
      probe.process().kill();
      legacy.forEach(member -> member.process().kill());
      world.kill();
      timeline.run(Duration.ofSeconds(1));
      timeline.close();
      audit.close();
    }
    return new Result(
        violations,
        timeline.trace().digest(),
        operations,
        history.done(),
        history.lost(),
        misses,
        pauses.owedCalls(),
        faults.counts(),
        plan.time());
  }

  /**
   * Returns the earliest time by which {@code node} may stamp: other clocks can outvote its own.
   */
  long earliestMs(Machine node) {
    long own = node.clock().millis();
    long lowest = machines.stream().mapToLong(other -> other.clock().millis()).min().orElse(own);
    // What it last heard of a clock that was set since still counts.
    return Math.max(own - 30_000, plan.movesClocks() ? 0 : Math.min(lowest, own) - 1_000);
  }

  private Duration offset() {
    long spread = plan.clockSpread().toMillis();
    return Duration.ofMillis(chance.below((int) (2 * spread + 1)) - spread);
  }

  /** Lets the faults run out while the apps go on, checks the pauses, and resumes the faults. */
  private void pause() {
    trace("no new fault strikes");
    faults.setPaused(true);
    records.setPaused(true);
    timeline.run(Disturbances.LONGEST.plus(MONITORED));
    disturbances.repair();
    checkMajority();
    machines.forEach(machine -> disturbances.weaken(machine, Duration.ZERO));
    faults.setPaused(false);
    records.setPaused(false);
  }

  private void checkMajority() {
    network.mendAll();
    machines.forEach(machine -> machine.clock().setOffset(Duration.ZERO));
    machines.stream()
        .map(Machine::wallet)
        .filter(wallet -> !chain.members().contains(wallet))
        .toList()
        .forEach(chain::comeBack);
    pauses.run(promises.recovery(plan));
    trace("all members are back");
    network.mendAll();
    disturbances.startAll();
  }

  /** No more faults: everything has to be well again within a bounded time. */
  private void end() {
    trace("the faults end");
    apps.forEach(AppWork::end);
    legacyEnds.forEach(Runnable::run);
    faults.end();
    disturbances.end();
    diskFaults.end();
    accidents.end();
    records.end();
    checkMajority();
    accidents.consent();
    if (!becomes(this::allOpen, promises.recovery(plan))) {
      machines.stream().filter(machine -> !machine.isOpen()).forEach(this::notOpen);
      return;
    }
    // A late reset of the hash can close nodes again, and a closed node's values can't be read.
    if (!becomes(() -> allOpen() && differences().isEmpty(), promises.convergence(plan))) {
      machines.stream().filter(machine -> !machine.isOpen()).forEach(this::notOpen);
      differences().forEach(difference -> broken("converge", difference));
      return;
    }
    checkLastWords();
    giveUpLiars();
    readAll();
    // Legacy members are asked for snapshots even while nothing changes.
    if (legacy.isEmpty()
        && !IdleTraffic.isReached(network.lines(), machines.size(), timeline::run, timeToRest())) {
      broken("steady", "the traffic between the nodes does not come to rest");
    }
  }

  /**
   * Returns how long the traffic may take to come to rest. If a returning member's value is
   * replaced by a tombstone that is past its retention, that member keeps the tombstone for one
   * more retention. The others forget it, so comparisons find a difference for that long.
   */
  private Duration timeToRest() {
    boolean isRenewed =
        plan.forgetsDeletions() && machines.stream().anyMatch(Cluster::keepsOverdue);
    return promises.convergence(plan).plus(isRenewed ? Plan.SHORT_RETENTION : Duration.ZERO);
  }

  private static boolean keepsOverdue(Machine machine) {
    long overMs = machine.clock().millis() - Plan.SHORT_RETENTION.toMillis();
    return machine.allRecords().stream()
        .map(Change::record)
        .anyMatch(one -> one.isTombstone() ? one.updatedAtMs() < overMs : one.isExpired(overMs));
  }

  /** A member that lies gives nothing that counts, so an operator has to end the waiting for it. */
  private void giveUpLiars() {
    if (plan.liar()) {
      Set<Wallet> others =
          legacy.stream().map(member -> member.tee().wallet()).collect(Collectors.toSet());
      for (Machine machine : machines) {
        CatchUp catchUp = machine.node().catchUp();
        Set<Wallet> awaited = new TreeSet<>(catchUp.status().waitingFor());
        awaited.retainAll(others);
        catchUp.lost(awaited);
      }
    }
  }

  /** At last each node knows of each key whether there is a value, and nothing is under way. */
  private void readAll() {
    AtomicInteger reading = new AtomicInteger(apps.size());
    apps.forEach(app -> app.readAll(reading::decrementAndGet));
    if (!becomes(() -> reading.get() == 0, promises.knowledge(plan))) {
      broken("progress", "an app still waits to write, or to be told what there is");
      return;
    }
    if (!becomes(() -> machines.stream().allMatch(Machine::isIdle), Duration.ofMinutes(1))) {
      machines.stream()
          .filter(machine -> !machine.isIdle())
          .forEach(machine -> broken("standing", machine.name() + " is not idle at last"));
    }
  }

  private boolean becomes(BooleanSupplier condition, Duration within) {
    Duration step = Duration.ofSeconds(5);
    for (Duration past = Duration.ZERO; past.compareTo(within) < 0; past = past.plus(step)) {
      timeline.run(step);
      if (condition.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }

  private boolean allOpen() {
    return machines.stream().allMatch(Machine::isOpen);
  }

  private void notOpen(Machine machine) {
    GateState state = machine.node().gate().state();
    String why =
        state instanceof GateState.Unavailable closed
            ? closed.reason().code() + ": " + closed.detail()
            : "it does not run";
    boolean anyOpen = machines.stream().anyMatch(Machine::isOpen);
    broken(
        anyOpen ? "progress" : "alive-secret",
        machine.name() + " does not open although all faults are over: " + why);
  }

  private List<String> differences() {
    Map<String, String> first = values(machines.get(0));
    List<String> differences = new ArrayList<>();
    for (Machine machine : machines) {
      Map<String, String> other = values(machine);
      if (!other.equals(first)) {
        Map<String, String> only = new TreeMap<>(other);
        only.entrySet().removeIf(e -> e.getValue().equals(first.get(e.getKey())));
        Map<String, String> lacks = new TreeMap<>(first);
        lacks.entrySet().removeIf(e -> e.getValue().equals(other.get(e.getKey())));
        differences.add(machine.name() + " has " + only + ", but node-1 " + lacks);
      }
    }
    return differences;
  }

  /** The live values, in plain, with their times and clocks. */
  private Map<String, String> values(Machine machine) {
    Map<String, String> values = new TreeMap<>();
    long now = machine.clock().millis();
    History.contents(machine)
        .forEach(
            (place, record) -> {
              if (record.isLive(now)) {
                values.put(place, value(machine, place, record) + " " + record.updatedAtMs());
              }
            });
    return values;
  }

  private static String value(Machine machine, String place, DataRecord record) {
    if (!(machine.node().gate().state() instanceof GateState.Serving serving)) {
      return "closed";
    }
    AppId app = AppId.parse(place.substring(0, place.indexOf('/')));
    byte[] plain =
        machine.node().values().open(serving.secret().keys().dataKey(app), record.ciphertext());
    return new String(plain, StandardCharsets.UTF_8);
  }

  private void checkLastWords() {
    Machine machine = machines.get(0);
    Map<String, DataRecord> contents = History.contents(machine);
    long now = machine.clock().millis();
    for (History.Key key : history.keys()) {
      DataRecord record = contents.get(key.place());
      boolean live = record != null && record.isLive(now);
      history
          .wrong(key, record, live ? value(machine, key.place(), record) : null)
          .ifPresent(wrong -> broken("kept", wrong));
    }
  }

  private void monitor() {
    world.after(MONITORED, this::monitor);
    machines.stream().filter(Machine::isRunning).forEach(watch::look);
    machines.forEach(releases::look);
    List<UUID> now = machines.stream().filter(Machine::isRunning).map(Machine::memory).toList();
    if (memories.addAll(now) && plan.forgetsDeletions()) {
      memoryLost();
    }
    legacy.stream().filter(member -> !member.isListening()).forEach(this::begin);
  }

  /** Its operator gives {@code member} the secret as soon as a node offers it. */
  private void begin(LegacyMember member) {
    for (Machine machine : machines) {
      Optional<VerifiedSecret> offered = machine.offeredSecret();
      if (offered.isPresent()) {
        byte[] bytes = InsecureSecretAccess.bytes(offered.get().secret());
        VerifiedSecret known = TestSecrets.verified(MasterSecret.of(bytes, member.crypto()));
        Chance own = chance.of(member.url());
        if (member.url().contains("-92:")) {
          LyingConduct liar = new LyingConduct(member, own);
          member.begin(known, liar);
          legacyEnds.add(liar::end);
          liar.begin();
        } else if (member.url().contains("-8")) {
          NativeConduct today = new NativeConduct(member, known, history, own);
          member.begin(known, today);
          legacyEnds.add(today::end);
          today.begin();

        } else {
          DeployedConduct deployed = new DeployedConduct(member, known, history, own);
          member.begin(known, deployed);
          legacyEnds.add(deployed::end);
          deployed.begin();
        }
        return;
      }
    }
  }

  /**
   * The hashes that the chain showed since a node that is open, or says why it is not, has asked;
   * empty for none.
   */
  Set<Optional<SecretHash>> hashesShownLately() {
    return chain.hashesSince(lease().plus(plan.chainLag()));
  }

  /** As {@link #hashesShownLately}, for a node in its grace period. */
  Set<Optional<SecretHash>> hashesShownWithinGrace() {
    return chain.hashesSince(plan.grace().plus(plan.chainLag()));
  }

  private Duration lease() {
    return lease;
  }

  /** A key was derived for an app: no other app may get the same. */
  void derived(AppId app, String key) {
    AppId first = derived.putIfAbsent(key, app);
    if (first != null && !first.equals(app)) {
      broken("isolated", "apps " + first + " and " + app + " derive the same key");
    }
  }

  /** The wallets of the members that know nothing of conditional writes. */
  Stream<String> walletsWithoutClaims() {
    return legacy.stream().map(member -> member.tee().wallet().address());
  }

  /** How many members the chain shows from the next block on. */
  int membersOfChain() {
    return chain.members().size();
  }

  Plan plan() {
    return plan;
  }

  Disturbances disturbances() {
    return disturbances;
  }

  DiskFaults diskFaults() {
    return diskFaults;
  }

  Accidents accidents() {
    return accidents;
  }

  private void uncaught(Process process, RuntimeException thrown) {
    if (!process.name().startsWith("node-")) {
      throw thrown;
    }
    String where = thrown.getStackTrace().length == 0 ? "" : " " + thrown.getStackTrace()[0];
    broken("standing", process.name() + " has a task that threw " + thrown + where);
  }

  @Override
  public List<Machine> machines() {
    return machines;
  }

  @Override
  public long now() {
    return timeline.now();
  }

  @Override
  public void trace(String what) {
    timeline.trace(what);
  }

  void operation() {
    operations++;
  }

  /** A write was answered with 200, as one that {@code replicas} members hold. */
  void written(History.Key key, Write write, int replicas) {
    if (!machines.contains(write.node) && !accidents.mayCount(write.node)) {
      broken(
          "noticed",
          key.place() + ": " + write + " was acknowledged by a clone whose original answers");
    }
    // A node counts the members that it read of last, be it before this write or during it.
    int members = Math.min(write.members, write.node.membersInView());
    if (replicas < needed(members)) {
      broken("kept", key.place() + ": " + write + " was answered with " + replicas + " replicas");
    }
    long held =
        machines.stream()
            .filter(
                machine ->
                    !machine.isRunning()
                        || machine.startedAfter(write.invoked)
                        || machine.holdsInMemory(key, write))
            .count();
    held += legacy.stream().filter(member -> member.holds(key, write)).count();
    held += accidents.mayCount(write.node) ? 1 : 0;
    if (held < replicas) {
      broken(
          "kept", key.place() + ": " + write + " is held by " + held + ", and not by " + replicas);
    }
    kept(write, replicas);
    if (!write.node.isRunning() || write.node.incarnations() != write.incarnation) {
      // It was not known to be answered yet when that node lost its memory.
      memoryLost();
    }
    quota(key.app, write.node);
  }

  private static int majority(int members) {
    return members / 2 + 1;
  }

  /** By how many of {@code members} a write has to be held before it is answered. */
  private int needed(int members) {
    return switch (plan.writeConcern()) {
      case LOCAL -> 1;
      case ONE -> Math.min(2, members);
      case MAJORITY -> majority(members);
      case ALL -> members;
    };
  }

  /** What a node with a journal answered is there when it opens again. */
  void openedAgain(Machine machine) {
    Map<String, DataRecord> contents = History.contents(machine);
    for (History.Key key : history.keys()) {
      for (Write write : key.writes) {
        if (write.node == machine
            && write.isDone()
            && write.journalled
            && !machine.hasLostJournalOf(write.incarnation)
            && machine.keepsJournal()
            && write.wallet.equals(machine.wallet())
            && !(write.ttlMs > 0 && plan.hasSmallQuota())
            && (write.kept || !plan.forgetsDeletions())
            && !(key.mayBeForgotten() && plan.forgetsDeletions())
            && !History.has(contents, key, write)) {
          broken("kept", key.place() + ": " + write + " is not in the journal");
        }
      }
    }
  }

  /** An answer says that {@code replicas} members hold {@code write}. */
  void kept(Write write, int replicas) {
    int members = Math.max(write.members, write.node.membersInView());
    int all = Math.max(members, chain.members().size());
    // What a liar acknowledged may be nowhere.
    write.kept = !plan.hasLiar() && replicas >= majority(all);
  }

  /**
   * A sole node has no records but those that it took itself, within the app's quota; but what its
   * journal gives back is taken whatever room there is.
   */
  private void quota(AppId app, Machine machine) {
    long bytes = machine.isRunning() ? StoreStats.liveBytes(machine.node().store(), app) : 0;
    if (machines.size() == 1
        && legacy.isEmpty()
        && machine.incarnations() == 1
        && bytes > plan.appBytes()) {
      broken("standing", machine.name() + " holds " + bytes + " bytes of app " + app);
    }
  }

  /** A node answered 404 although there is a value. */
  void missed(Machine node, String what) {
    misses++;
    if (promises.isAbsenceProven()) {
      broken("absent", node.name() + " says: " + what);
    }
  }

  /** Processes have ended, or begun empty, and their memory is gone. */
  void memoryLost() {
    List<String> lost =
        history.markLost(
            machines.stream()
                .filter(machine -> chain.members().contains(machine.wallet()))
                .toList());
    if (plan.bounded() && !accidents.hasDestroyedTheOnlyCopy()) {
      lost.forEach(what -> broken("kept", what + " was lost, although few lost their memory"));
    }
  }

  @Override
  public void broken(String promise, String what) {
    Violation violation = new Violation(promise, timeline.now(), what);
    timeline.trace("VIOLATION " + violation);
    if (violations.size() < MOST_VIOLATIONS) {
      violations.add(violation);
    }
  }
}
