package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.HeapShares;
import io.novakms.model.AppId;
import io.novakms.model.NotReady;
import io.novakms.model.Wallet;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.store.Change;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.RecordLog;
import io.novakms.store.StoreLimits;
import io.novakms.store.StoreWalk;
import io.novakms.testing.SettableClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** A store and its journal across restarts, with a clock that the test advances. */
final class AgeingNode {
  static final long RETENTION_MS = Duration.ofDays(1).toMillis();
  static final int QUOTA = 4_000;
  static final int STORE_BYTES = 12_000;

  final SimulatedDisk disk = new SimulatedDisk();
  final SettableClock clock = new SettableClock(Fixtures.NOW_MS);

  // These apply from the next start.
  Wallet wallet = Fixtures.WALLET;
  HeapShares heap = new HeapShares(32_000);
  int segmentBytes = 16 << 10;
  boolean isAlone = true;

  /** False writes the entries that release 1.5.0 wrote. */
  boolean logsForgetting = true;

  StoreLimits limits = new StoreLimits(QUOTA, STORE_BYTES, Duration.ofMillis(RETENTION_MS));

  DataStore store;
  NodeJournal journal;
  private JournaledNode.Threads threads;
  private JournalSetup setup;

  /** Ends the process, if there is one, without closing its journal, and starts another. */
  void restart() {
    assertThat(tryRestart()).isEmpty();
  }

  Optional<NotReady> tryRestart() {
    if (threads != null) {
      flush();
      disk.processEnds();
    }
    threads = new JournaledNode.Threads();
    DurableLog log = DurableLog.closed(threads);
    RecordLog used = logsForgetting ? log : log::append;
    Random random = new Random(disk.operations());
    store = new DataStore(() -> wallet, limits, clock, clock, random, used);
    store.switchTo(Fixtures.SECRET.hash());
    setup = new JournalSetup(disk, threads.disk, random, clock, segmentBytes, heap);
    KnownIncarnations incarnations =
        new KnownIncarnations(
            () -> wallet,
            store.feed()::epoch,
            JournaledNode.PEER::equals,
            clock,
            Optional.of(log),
            Optional.of(limits.tombstoneRetention()));
    journal = new NodeJournal(setup, () -> wallet, store, log, incarnations, threads, () -> {});
    Optional<NotReady> missing = journal.missing(Fixtures.SECRET, Optional::empty);
    incarnations.complete(incarnations.incarnation());
    if (missing.isEmpty() && !isAlone) {
      log.append(
          new IncarnationMark(
              incarnations.incarnation(), true, Map.of(JournaledNode.PEER, 1L), clock.millis()));
    }
    acknowledge();
    return missing;
  }

  DataRecord put(String key, long ttlMs) {
    return put(Fixtures.APP, key, 500, ttlMs);
  }

  DataRecord put(AppId app, String key, int bytes, long ttlMs) {
    byte[] value = new byte[bytes];
    setup.random().nextBytes(value);
    DataRecord record = store.put(app, key, value, ttlMs);
    flush();
    return record;
  }

  /** Lets time pass, has all members acknowledge everything, and forgets what is due. */
  void sweepAfter(long ms) {
    clock.advance(ms);
    acknowledge();
    store.collect();
    flush();
  }

  /** Runs ten rounds of the journal's maintenance. */
  void maintain() {
    for (int i = 0; i < 10; i++) {
      threads.runDelayed();
      flush();
    }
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
