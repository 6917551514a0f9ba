package io.novakms.journal;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.HeapShares;
import io.novakms.crypto.MasterSecret;
import io.novakms.model.AppId;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.store.Change;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.RecordLog;
import io.novakms.store.StoreLimits;
import io.novakms.store.StoreWalk;
import io.novakms.store.TestStores;
import io.novakms.testing.SettableClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A store and its journal across restarts. Its disk works and its clock advances only on demand.
 */
final class JournaledNode {
  static final Wallet PEER = Fixtures.wallet(2);
  static final Duration RETENTION = Duration.ofDays(1);
  static final long RETENTION_MS = RETENTION.toMillis();
  static final int QUOTA = 4_000;
  static final int STORE_BYTES = 12_000;

  private static final AppId APP = Fixtures.APP;
  private static final NotReady NO_MEMBERS = new NotReady(Reason.JOURNAL_NEEDS_CONSENT, "none");

  final SimulatedDisk disk;
  final SettableClock clock;
  final Set<Wallet> members = new HashSet<>();
  final AtomicInteger opened = new AtomicInteger();

  /** Whether enough other members report that they have caught up. */
  boolean areOthersCaughtUp;

  // These apply from the next start.
  Wallet wallet;
  HeapShares heap = HeapShares.ofThisProcess();
  StoreLimits limits = TestStores.limits(1 << 24, 1 << 24, RETENTION);
  int segmentBytes = Fixtures.SEGMENT_BYTES;
  boolean isAlone = true;

  /** False writes the entries that release 1.5.0 wrote. */
  boolean logsForgetting = true;

  /** If set, the journal uses it instead of {@link #incarnations}. */
  RecordingKeeper keeper;

  // Each start replaces these.
  DiskScheduler threads;
  DurableLog log;
  DataStore store;
  KnownIncarnations incarnations;
  NodeJournal journal;
  private JournalSetup setup;

  /** Creates a node that has not started. */
  JournaledNode(SimulatedDisk disk, Wallet wallet, long nowMs) {
    this.disk = disk;
    this.wallet = wallet;
    this.clock = new SettableClock(nowMs);
  }

  JournaledNode(SimulatedDisk disk) {
    this(disk, Fixtures.WALLET, Fixtures.NOW_MS);
  }

  /** Returns a node that has not started, and whose store and heap a few records fill. */
  static JournaledNode small() {
    JournaledNode node = new JournaledNode(new SimulatedDisk());
    node.heap = new HeapShares(32_000);
    node.limits = TestStores.limits(QUOTA, STORE_BYTES, RETENTION);
    node.segmentBytes = 16 << 10;
    node.members.add(PEER);
    return node;
  }

  /** Starts the {@code number}-th process on {@code disk}. */
  static JournaledNode started(SimulatedDisk disk, Wallet wallet, int number) {
    return new JournaledNode(disk, wallet, Fixtures.NOW_MS + 100L * number).start();
  }

  /** Starts a process with a {@link RecordingKeeper} that begins {@code incarnation}. */
  JournaledNode startAs(long incarnation) {
    keeper = new RecordingKeeper(incarnation, members);
    return start();
  }

  private JournaledNode start() {
    threads = new DiskScheduler();
    log = DurableLog.closed(threads, Optional::empty);
    RecordLog used = logsForgetting ? log : log::append;
    Random random = new Random(disk.operations());
    store = new DataStore(() -> wallet, limits, clock, clock, random, used);
    setup = new JournalSetup(disk, threads.disk, random, clock, segmentBytes, heap);
    incarnations =
        new KnownIncarnations(
            () -> wallet,
            store.feed()::epoch,
            members::contains,
            clock,
            Optional.of(log),
            Optional.of(limits.tombstoneRetention()));
    journal =
        new NodeJournal(
            setup,
            () -> wallet,
            store,
            log,
            keeper == null ? incarnations : keeper,
            threads,
            opened::incrementAndGet);
    return this;
  }

  /** Ends the process, if there is one, without closing its journal, and starts another. */
  void restart() {
    assertThat(tryRestart()).isEmpty();
  }

  Optional<NotReady> tryRestart() {
    if (threads != null) {
      flush();
      disk.processEnds();
    }
    Optional<NotReady> missing = start().missing();
    incarnations.complete(incarnations.incarnation());
    if (missing.isEmpty() && !isAlone) {
      log.append(
          new IncarnationMark(incarnations.incarnation(), true, Map.of(PEER, 1L), clock.millis()));
    }
    acknowledge();
    return missing;
  }

  Optional<NotReady> missing() {
    threads.isSlow = false;
    store.switchTo(Fixtures.SECRET.hash());
    return journal.missing(Fixtures.SECRET, Optional::empty);
  }

  void open() {
    open(Fixtures.SECRET);
  }

  void open(MasterSecret secret) {
    threads.isSlow = false;
    store.switchTo(secret.hash());
    assertThat(journal.missing(secret, Optional::empty)).isEmpty();
  }

  /** Runs a tick that verified {@code secret}, and returns why the gate stays closed. */
  Optional<Reason> tick(MasterSecret secret) {
    store.rotate(secret.earlierHashes(), secret.hash());
    store.switchTo(secret.hash());
    return journal
        .missing(secret, () -> areOthersCaughtUp ? Optional.empty() : Optional.of(NO_MEMBERS))
        .map(NotReady::reason);
  }

  /** Runs a tick that must open the gate, and lets the disk finish its work. */
  void serve(MasterSecret secret) {
    assertThat(tick(secret)).isEmpty();
    threads.disk.runAll();
  }

  /** Runs the disk's tasks only until the journal of {@code secret} takes records. */
  void openWithoutRewrite(MasterSecret secret) {
    threads.isSlow = true;
    tick(secret);
    for (int i = 0; journal.rewriteState() == RewriteState.UNKNOWN; i++) {
      assertThat(i).isLessThan(1_000);
      threads.disk.runOne();
    }
    assertThat(tick(secret)).isEmpty();
    threads.isSlow = false;
  }

  void catchUp() {
    incarnations.complete(incarnations.incarnation());
    threads.disk.runAll();
  }

  void close() {
    CompletableFuture<Void> closed = journal.close();
    threads.disk.runAll();
    assertThat(closed).isCompleted();
  }

  void put(String key, String value) {
    TestStores.put(store, APP, key, value.getBytes(StandardCharsets.UTF_8), 0);
  }

  DataRecord put(String key, long ttlMs) {
    return put(Fixtures.APP, key, 500, ttlMs);
  }

  DataRecord put(AppId app, String key, int bytes, long ttlMs) {
    byte[] value = new byte[bytes];
    setup.random().nextBytes(value);
    DataRecord record = TestStores.put(store, app, key, value, ttlMs);
    flush();
    return record;
  }

  /** Writes as for an app that is answered. */
  void putDurably(String key, String value) {
    put(key, value);
    log.awaitDurable();
  }

  Optional<String> value(String key) {
    return recordsOf(store)
        .get(APP, key)
        .map(record -> new String(record.ciphertext(), StandardCharsets.UTF_8));
  }

  Map<String, String> values() {
    Map<String, String> values = new TreeMap<>();
    for (String key : recordsOf(store).keys(Fixtures.APP)) {
      byte[] value = recordsOf(store).get(Fixtures.APP, key).orElseThrow().ciphertext();
      values.put(key, new String(value, StandardCharsets.UTF_8));
    }
    return values;
  }

  /** Lets so many seconds of maintenance pass. */
  void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      threads.runDelayed();
      threads.disk.runAll();
    }
  }

  /** Writes until every segment that there is now was cleaned. */
  void cleanAll() {
    long all = status().releasedSegments() + status().segments();
    for (int i = 0; status().releasedSegments() < all; i++) {
      assertThat(i).isLessThan(1_000);
      putDurably("busy", "value " + i);
      pass(1);
    }
  }

  /** What the journal says of the incarnation before this node's. */
  IncarnationMark formerIncarnation() {
    return keeper.former.orElseThrow();
  }

  JournalStatus status() {
    return journal.status().orElseThrow();
  }

  /** Lets time pass, has all members acknowledge everything, and forgets what is due. */
  void sweepAfter(long ms) {
    clock.advance(ms);
    acknowledge();
    store.collect();
    flush();
  }

  void flush() {
    threads.disk.runAll();
  }

  List<Change> held() {
    List<Change> all = new ArrayList<>();
    StoreWalk walk = store.under(Fixtures.SECRET.hash()).walk();
    while (walk.hasNext()) {
      all.addAll(walk.next());
    }
    return all;
  }

  List<Change> live() {
    return held().stream().filter(change -> change.record().isLive(clock.millis())).toList();
  }

  /** Returns every record in the journal, including the replaced ones. */
  List<DataRecord> onDisk() throws IOException {
    List<DataRecord> all = new ArrayList<>();
    SegmentHistory.of(new SegmentFiles(setup, wallet, Fixtures.SECRET))
        .deliver(change -> all.add(change.record()));
    return all;
  }

  private void acknowledge() {
    ChangeFeed feed = store.feed();
    feed.acknowledged(isAlone ? Long.MAX_VALUE : feed.head());
    feed.compared(isAlone ? Long.MAX_VALUE : feed.head());
    feed.exchanged(isAlone ? ChangeFeed.START : feed.head());
  }
}
