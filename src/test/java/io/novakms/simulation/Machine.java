package io.novakms.simulation;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.journal.SimulatedDisk;
import io.novakms.message.RecordKey;
import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.node.GatePermit;
import io.novakms.node.GateState;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.BatchLimit;
import io.novakms.store.Change;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import io.novakms.sync.claim.TestClaims;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.TeeKeys;
import io.novakms.wiring.NodeGraph;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A machine with the keys of one node, on which a process of it runs, or none. */
final class Machine implements Network.Host {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final BatchLimit ALL =
      new BatchLimit(Integer.MAX_VALUE, Long.MAX_VALUE, record -> 0);

  private final String name;
  private KmsConfig config;
  private KmsConfig other;
  private final Timeline timeline;
  private final Network network;
  private final SimulatedProvider[] providers;
  private final AuditLines audit;
  private final Chance chance;
  private final MachineClock clock;
  private final double slowness;
  private final SimulatedDisk disk = new SimulatedDisk();
  private final DiskDelays delays = new DiskDelays();
  private final BreakableLog auditLog = new BreakableLog();
  private final Random diskFaults;
  private final Optional<Keystore> keystore;

  /** What the latest process that kept a journal held when it ended, by place. */
  private Map<String, DataRecord> journalled = Map.of();

  private final Set<String> refusedTypes = new HashSet<>();

  private boolean asksAsNative;
  private boolean isListening = true;

  private int openedIn;
  private TeeKeys keys;
  private Consumer<Machine> onTaken = machine -> {};
  private UnaryOperator<SimulatedTee> equipment = UnaryOperator.identity();
  private Process process;
  private NodeGraph node;
  private Entry entry;
  private int incarnations;
  private long startedAt;
  private OptionalLong crashedAt = OptionalLong.empty();
  private long longestCrash;

  /** Whether the files of the present process's journal were removed while it ran. */
  private boolean wasJournalRemoved;

  /** The segment in which a bit has flipped, until a process ends. */
  private Optional<String> damaged = Optional.empty();

  /** The last process whose journal an accident has destroyed; 0 if there is none. */
  private int journalLostIn;

  Machine(
      int number,
      KmsConfig config,
      KmsConfig other,
      Timeline timeline,
      Network network,
      SimulatedProvider[] providers,
      AuditLines audit,
      Chance chance,
      double slowness) {
    this.name = "node-" + number;
    this.config = config;
    this.other = other;
    this.timeline = timeline;
    this.network = network;
    this.providers = providers;
    this.audit = audit;
    this.chance = chance;
    this.slowness = slowness;
    this.clock = new MachineClock(timeline, chance.next() >> 4);
    this.diskFaults = new Random(chance.of("disk").next());
    if (chance.of("disk").of("kind").once(0.3)) {
      disk.copiesOnWrite();
    }
    SecureRandom own = chance.of("keystore").secure();
    this.keystore =
        config
            .dataDir()
            .or(other::dataDir)
            .map(directory -> new Keystore(RepeatableCrypto.of(own)));
    renewKeys();
    network.add(name, this);
  }

  String name() {
    return name;
  }

  /** Has {@code listener} told of each answer that says that this machine took something. */
  void onTaken(Consumer<Machine> listener) {
    onTaken = listener;
  }

  /** Lets its requests look like a native node's. A {@link LegacyMember} asks for no secret. */
  void askAsNative() {
    asksAsNative = true;
  }

  @Override
  public boolean asksAsNative(Wallet wallet) {
    return asksAsNative && wallet.equals(wallet());
  }

  /** Has {@code change} adapt the TEE of each later process. */
  void equipWith(UnaryOperator<SimulatedTee> change) {
    equipment = change;
  }

  /** Returns {@code tee} as {@link #equipWith} adapts it. */
  SimulatedTee equip(SimulatedTee tee) {
    return equipment.apply(tee);
  }

  /** Returns the types of {@code /sync} that this node refuses, which a test may change. */
  Set<String> refusedTypes() {
    return refusedTypes;
  }

  /** Opens or closes its port, as a server does independently of the node. */
  void setListening(boolean listens) {
    isListening = listens;
  }

  /** Where it is. */
  String url() {
    return "http://" + name + ":8080";
  }

  MachineClock clock() {
    return clock;
  }

  TeeKeys keys() {
    return keys;
  }

  Wallet wallet() {
    return keys.walletKey().wallet();
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  boolean isClosedFor(Reason reason) {
    return node.gate().state() instanceof GateState.Unavailable closed && closed.reason() == reason;
  }

  /** The process that runs, or ran last. */
  Process process() {
    return process;
  }

  /** The node that runs, or ran last. */
  NodeGraph node() {
    return node;
  }

  /** The secrets that outlive its processes; on the servers whose nodes keep a journal. */
  Optional<SealedSecrets> sealedSecrets() {
    return keystore.map(SealedSecrets.class::cast);
  }

  /** Whether its present process, or the next one, keeps a journal. */
  boolean keepsJournal() {
    return config.dataDir().isPresent();
  }

  /** Whether it keeps one whatever its configuration is. */
  boolean alwaysKeepsJournal() {
    return keepsJournal() && other.dataDir().isPresent();
  }

  /** Whether its process opens for the first time, as far as this was asked. */
  boolean opensFirst() {
    boolean first = isOpen() && openedIn != incarnations;
    if (first) {
      openedIn = incarnations;
      // It is in the memory by now, or was set aside.
      journalled = Map.of();
    }
    return first;
  }

  /** Whether it has {@code write}, or what may be in its place, in its memory or in its journal. */
  boolean holds(History.Key key, Write write) {
    return isRunning() && holdsInMemory(key, write)
        || keepsJournal() && History.has(journalled, key, write);
  }

  /** Without journals, a claim is acknowledged once a majority has accepted its proposal. */
  boolean holdsInMemory(History.Key key, Write write) {
    return History.has(History.contents(this), key, write)
        || TestClaims.accepted(node.keptClaims(), new RecordKey(key.app, key.name))
            .filter(record -> record.updatedAtMs() >= History.lowest(write))
            .isPresent();
  }

  private void ends() {
    Map<String, DataRecord> all = new TreeMap<>(History.contents(this));
    // A process may end before it has loaded its journal.
    journalled.forEach(
        (place, former) ->
            all.merge(
                place,
                former,
                (one, other) -> one.updatedAtMs() >= other.updatedAtMs() ? one : other));
    journalled = keepsJournal() ? all : Map.of();
    if (wasJournalRemoved
        && (!hasJournalFiles() || node.journal().orElseThrow().position().isEmpty())) {
      loseJournal();
    }
    wasJournalRemoved = false;
    if (hasDamagedJournal()) {
      loseJournal();
    }
    damaged = Optional.empty();
  }

  /** Records that its journal is lost if the process ends while it still has this segment. */
  void noteDamageOf(String segment) {
    damaged = Optional.of(segment);
  }

  boolean hasDamagedJournal() {
    return damaged.filter(disk.files()::contains).isPresent();
  }

  Optional<Keystore> keystore() {
    return keystore;
  }

  /** Removes the data directory's files under the running process. */
  void removeJournal() {
    timeline.trace("the journal of " + name + " is removed");
    wasJournalRemoved = true;
    disk.removeAll();
  }

  /** Records that the journal of the processes so far is gone. */
  void loseJournal() {
    journalled = Map.of();
    journalLostIn = incarnations;
  }

  /** Returns whether an accident has destroyed the journal of its process with this number. */
  boolean hasLostJournalOf(int incarnation) {
    return incarnation <= journalLostIn;
  }

  /** Returns whether a process after the one with this number has served apps. */
  boolean hasOpenedSince(int incarnation) {
    return openedIn > incarnation || incarnations > incarnation && isOpen();
  }

  /** Returns a machine at another address, with the same keys and copies of all files. */
  Machine copy(int number) {
    Machine copy =
        new Machine(
            number,
            config,
            other,
            timeline,
            network,
            providers,
            audit,
            chance.of("copy " + number),
            slowness);
    copy.keys = keys;
    copy.restoreFrom(this);
    return copy;
  }

  /** Replaces the data directory and the files beside the keystore with those of {@code source}. */
  void restoreFrom(Machine source) {
    disk.overwriteWith(source.disk);
    keystore.ifPresent(own -> own.overwriteWith(source.keystore.orElseThrow()));
  }

  /** Gives it other keys, for its next process, which finds what is on the disk. */
  void renewKeys() {
    keys = TeeKeys.generate(RepeatableCrypto.of(chance.secure()));
  }

  /** What its next process knows of the master secret comes from others. */
  void forgetSecrets() {
    keystore.ifPresent(Keystore::clear);
  }

  /** Gives it its other configuration, for its next process. */
  void reconfigure() {
    KmsConfig former = config;
    config = other;
    other = former;
  }

  /** How many members it knows, itself included, by its latest reading of the registry. */
  int membersInView() {
    PeerSet peers = node.peers().current();
    long unknown = peers.unknown().keySet().stream().filter(one -> !one.equals(wallet())).count();
    return 1 + peers.peers().size() + Math.toIntExact(unknown);
  }

  /** Whether nothing is under way, and all memory for requests is given back. */
  boolean isIdle() {
    return node.gate().quiet().isDone() && node.writes().waiting() == 0 && entry.isIdle();
  }

  /** Whether apps are served. */
  boolean isOpen() {
    return isRunning() && node.gate().state() instanceof GateState.Serving;
  }

  /** The secret of a node that serves, or that waits for another member to fetch it. */
  Optional<VerifiedSecret> offeredSecret() {
    if (!isRunning()) {
      return Optional.empty();
    }
    if (node.gate().state() instanceof GateState.Serving open) {
      return Optional.of(open.secret());
    }
    if (!isClosedFor(Reason.AWAITING_COPY)) {
      return Optional.empty();
    }
    try (GatePermit permit = node.gate().enterAsPeer()) {
      return Optional.of(permit.secret());
    } catch (KmsException leaseEnded) {
      return Optional.empty();
    }
  }

  /** Whether the process began after {@code nanos} of the timeline. */
  boolean startedAfter(long nanos) {
    return startedAt > nanos;
  }

  /** Tells its memory from that of another process, and from what it was before it was emptied. */
  UUID memory() {
    return node.store().feed().epoch();
  }

  /** Returns the longest time from a kill or a power cut to the next start. */
  Duration longestCrash() {
    return Duration.ofNanos(longestCrash);
  }

  /** How many processes it has had. */
  int incarnations() {
    return incarnations;
  }

  /** Starts a process, with nothing in its memory. */
  void start() {
    incarnations++;
    startedAt = timeline.now();
    longestCrash = Math.max(longestCrash, startedAt - crashedAt.orElse(startedAt));
    crashedAt = OptionalLong.empty();
    Chance own = chance.of("life " + incarnations);
    process = new Process(name, timeline, own.of("threads"), slowness);
    SimulatedWorld world =
        new SimulatedWorld(this, process, network, providers, own.of("randomness"));
    node = delays.deploy(() -> new NodeGraph(config, world));
    entry = new Entry(node, clock, audit);
    timeline.trace(name + " starts, life " + incarnations);
    process.execute(this::beat);
  }

  private void beat() {
    process.after(SECOND, this::beat);
    node.heartbeat().beat();
  }

  SimulatedDisk disk() {
    return disk;
  }

  DiskDelays delays() {
    return delays;
  }

  BreakableLog auditLog() {
    return auditLog;
  }

  boolean hasJournalFiles() {
    return disk.segments().stream().anyMatch(name -> name.startsWith("journal-"));
  }

  /** Makes each change of the disk fail with this probability. */
  void failDisk(double probability) {
    disk.setFailing(probability, diskFaults);
  }

  /** Ends the process, wherever it is. */
  void kill() {
    timeline.trace(name + " is killed");
    crashedAt = OptionalLong.of(timeline.now());
    ends();
    process.kill();
    disk.processEnds();
  }

  /** As {@link #kill}, and the disk loses what was not synced. */
  void cutPower() {
    timeline.trace(name + " has no power");
    crashedAt = OptionalLong.of(timeline.now());
    ends();
    process.kill();
    disk.powerFails(diskFaults, false);
  }

  /** Ends the process as an operator does; it pushes what it has, and ends by itself. */
  void stop(Runnable ended) {
    timeline.trace(name + " is stopped");
    Process stopping = process;
    stopping.start(
        () -> {
          node.close();
          ends();
          stopping.kill();
          disk.processEnds();
          ended.run();
        });
  }

  /** Returns the apps' records and the ledgers that it holds, deletions included. */
  List<Change> contents() {
    return allRecords().stream()
        .filter(change -> !KeyRecordName.isKeyRecord(change.app(), change.record().key()))
        .toList();
  }

  /** As {@link #contents}, with the key records that nodes write by themselves. */
  List<Change> allRecords() {
    return node.store().feed().after(ChangeFeed.START, ALL).changes();
  }

  @Override
  public Optional<Process> listening() {
    return Optional.ofNullable(process).filter(Process::isAlive).filter(any -> isListening);
  }

  @Override
  public void answer(String from, PeerHttp.Request request, Consumer<PeerHttp.Answer> answer) {
    PeerHttp.Answer given = entry.answer(Network.address(from), request);

    answer.accept(given);
    if (given.status() == 200 && request.body().isPresent()) {
      onTaken.accept(this);
    }
  }
}
