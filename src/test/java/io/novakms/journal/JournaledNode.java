package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.HeapShares;
import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalException.Problem;
import io.novakms.model.AppId;
import io.novakms.model.NotReady;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A process with a store and its journal: what it has in memory ends with it, and the disk stays.
 */
final class JournaledNode {
  static final Wallet PEER = Fixtures.wallet(2);
  static final Duration RETENTION = Duration.ofDays(1);

  private static final AppId APP = Fixtures.APP;
  private static final StoreLimits LIMITS = new StoreLimits(1 << 20, 1 << 24, RETENTION);

  final Threads threads = new Threads();
  final AtomicInteger opened = new AtomicInteger();
  final DurableLog log = DurableLog.closed(threads);
  final DataStore store;
  final RecordingKeeper incarnations;
  final NodeJournal journal;

  /** The other members. */
  final Set<Wallet> members;

  /** A process that has the wallet of these tests. */
  JournaledNode(SimulatedDisk disk, long incarnation) {
    this(disk, Fixtures.WALLET, incarnation, Fixtures.NOW_MS);
  }

  /** One with {@code wallet}, which begins {@code incarnation}, where it is {@code nowMs}. */
  JournaledNode(SimulatedDisk disk, Wallet wallet, long incarnation, long nowMs) {
    this(disk, wallet, incarnation, nowMs, HeapShares.ofThisProcess());
  }

  /** As above, in a process with {@code heap}. */
  JournaledNode(SimulatedDisk disk, Wallet wallet, long incarnation, long nowMs, HeapShares heap) {
    this(disk, wallet, incarnation, nowMs, heap, Fixtures.SEGMENT_BYTES);
  }

  /** As above, with segments of {@code segmentBytes}. */
  JournaledNode(
      SimulatedDisk disk,
      Wallet wallet,
      long incarnation,
      long nowMs,
      HeapShares heap,
      int segmentBytes) {
    Clock clock = Clock.fixed(Instant.ofEpochMilli(nowMs), ZoneOffset.UTC);
    this.store = new DataStore(() -> wallet, LIMITS, clock, clock, new Random(3), log);
    this.incarnations = new RecordingKeeper(incarnation);
    this.members = incarnations.members;
    Random salts = new Random(disk.operations());
    this.journal =
        new NodeJournal(
            new JournalSetup(disk, threads.disk, salts, clock, segmentBytes, heap),
            () -> wallet,
            store,
            log,
            incarnations,
            threads,
            opened::incrementAndGet);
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

  void close() {
    CompletableFuture<Void> closed = journal.close();
    threads.disk.runAll();
    assertThat(closed).isCompleted();
  }

  void put(String key, String value) {
    store.put(APP, key, value.getBytes(StandardCharsets.UTF_8), 0);
  }

  /** Writes as for an app that is answered. */
  void putDurably(String key, String value) {
    put(key, value);
    log.awaitDurable();
  }

  Optional<String> value(String key) {
    return store
        .get(APP, key)
        .map(record -> new String(record.ciphertext(), StandardCharsets.UTF_8));
  }

  void maintain() {
    threads.runDelayed();
    threads.disk.runAll();
  }

  /** Writes until every segment that there is now was cleaned. */
  void cleanAll() {
    long all = status().releasedSegments() + status().segments();
    for (int i = 0; status().releasedSegments() < all; i++) {
      assertThat(i).isLessThan(1_000);
      putDurably("busy", "value " + i);
      maintain();
    }
  }

  /** What the journal says of the incarnation before this node's. */
  IncarnationMark formerIncarnation() {
    return incarnations.former.orElseThrow();
  }

  JournalStatus status() {
    return journal.status().orElseThrow();
  }

  /** Begins an incarnation of its own, and remembers what the journal said of the former one. */
  static final class RecordingKeeper implements IncarnationKeeper {
    private final long incarnation;
    final List<String> begun = new ArrayList<>();
    final Set<Wallet> members = new HashSet<>();
    Optional<IncarnationMark> former = Optional.empty();
    boolean hasCaughtUp;
    boolean failsToKeep;

    RecordingKeeper(long incarnation) {
      this.incarnation = incarnation;
    }

    @Override
    public void begin(
        SecretHash secret,
        Optional<IncarnationMark> former,
        boolean isWhole,
        Function<IncarnationMark, CompletableFuture<Void>> journal) {
      this.former = former;
      begun.add(
          former.map(IncarnationMark::incarnation).orElse(0L) + (isWhole ? " whole" : " cut"));
      journal.apply(
          new IncarnationMark(incarnation, true, Map.of(PEER, incarnation + 10), Fixtures.NOW_MS));
    }

    @Override
    public CompletableFuture<Void> keepIn(
        Function<IncarnationMark, CompletableFuture<Void>> journal) {
      if (failsToKeep) {
        return CompletableFuture.failedFuture(new JournalException(Problem.BUSY, null));
      }
      return journal.apply(new IncarnationMark(incarnation, true, Map.of(), Fixtures.NOW_MS));
    }

    @Override
    public void leave(Function<IncarnationMark, CompletableFuture<Void>> journal) {
      journal.apply(new IncarnationMark(incarnation, false, Map.of(), Fixtures.NOW_MS));
    }

    @Override
    public void abandon() {
      hasCaughtUp = false;
    }

    @Override
    public boolean hasCaughtUp() {
      return hasCaughtUp;
    }

    @Override
    public boolean isOtherMember(Wallet wallet) {
      return members.contains(wallet);
    }

    @Override
    public void goesOn() {
      // Nothing is told again.
    }
  }

  /** Runs the tasks of the disk whenever something is waited for, unless the disk is slow. */
  static final class Threads implements Scheduler {
    final QueuedExecutor disk = new QueuedExecutor(new Random(1));
    final List<Runnable> delayed = new ArrayList<>();
    boolean isSlow;

    void runDelayed() {
      List<Runnable> due = List.copyOf(delayed);
      delayed.clear();
      due.forEach(Runnable::run);
    }

    @Override
    public void execute(Runnable task) {
      throw new AssertionError("the journal runs on the threads of the disk");
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration time)
        throws ExecutionException, InterruptedException, TimeoutException {
      if (!isSlow) {
        disk.runAll();
      }
      if (!future.isDone()) {
        throw new TimeoutException();
      }
      return future.get();
    }

    @Override
    public Task after(Duration delay, Runnable task) {
      delayed.add(task);
      return () -> delayed.remove(task);
    }

    @Override
    public Task start(Runnable task) {
      throw new AssertionError("the journal runs on the threads of the disk");
    }
  }
}
