package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** A process with a store, a journal and real incarnations, whose disk works only when told to. */
final class RotatingNode {

  private static final Duration RETENTION = Duration.ofDays(1);
  private static final NotReady NO_MEMBERS = new NotReady(Reason.JOURNAL_NEEDS_CONSENT, "none");

  final JournaledNode.Threads threads = new JournaledNode.Threads();
  final DurableLog log = DurableLog.closed(threads);
  final Set<Wallet> members = new HashSet<>();
  final DataStore store;
  final KnownIncarnations incarnations;
  final NodeJournal journal;

  /** Whether enough other members report that they have caught up. */
  boolean areOthersCaughtUp;

  /** Creates the {@code start}-th process on {@code disk}. */
  RotatingNode(Disk disk, Wallet wallet, int start) {
    Clock clock = Clock.fixed(Instant.ofEpochMilli(Fixtures.NOW_MS + 100L * start), ZoneOffset.UTC);
    StoreLimits limits = new StoreLimits(1 << 24, 1 << 24, RETENTION);
    store = new DataStore(() -> wallet, limits, clock, clock, new Random(start), log);
    incarnations =
        new KnownIncarnations(
            () -> wallet,
            store.feed()::epoch,
            members::contains,
            clock,
            Optional.of(log),
            Optional.of(RETENTION));
    JournalSetup setup =
        new JournalSetup(disk, threads.disk, new Random(start), clock, Fixtures.SEGMENT_BYTES);
    journal = new NodeJournal(setup, () -> wallet, store, log, incarnations, threads, () -> {});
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
  void open(MasterSecret secret) {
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

  /** Writes as for an app that gets a response. */
  void put(String key, String value) {
    store.put(Fixtures.APP, key, value.getBytes(StandardCharsets.UTF_8), 0);
    log.awaitDurable();
  }

  Map<String, String> values() {
    Map<String, String> values = new TreeMap<>();
    for (String key : store.keys(Fixtures.APP)) {
      byte[] value = store.get(Fixtures.APP, key).orElseThrow().ciphertext();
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

  void close() {
    journal.close();
    threads.disk.runAll();
  }
}
