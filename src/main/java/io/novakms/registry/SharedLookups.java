package io.novakms.registry;

import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Gathers the wallets that must be looked up, and reads them together. Every wallet is judged on
 * its own, by a reading that began after it was queued. The size and the {@linkplain ReadingPace
 * pace} of the readings bound the calls to a provider, whatever callers send. Thread-safe.
 */
final class SharedLookups {
  /** The maximum number of wallets in a reading. Their records fill two bundles. */
  static final int WALLETS_AT_ONCE = 48;

  /** The second reading keeps look-ups going while a provider leaves the first one unanswered. */
  static final int READINGS_AT_ONCE = 2;

  /** Before a reading is this old, a second one would only compete for the provider's rate. */
  static final Duration OVERDUE = Duration.ofSeconds(3);

  /** The maximum number of queued wallets of each priority. */
  static final int MAX_QUEUED = 1_024;

  /** Why a wallet is looked up, with the most urgent reason first. */
  enum Priority {
    /** Its permission expires soon. */
    REFRESH,
    /** It has no permission here. */
    NEW,
    /** It was refused recently. */
    REFUSED
  }

  /** Keeps the result of a look-up, before the calls that wait for it continue. */
  @FunctionalInterface
  interface Results {
    /** Returns the caller or throws the failure of a reading that began at {@code readAt}. */
    AppCaller keep(Wallet wallet, Attempt<AppCaller> found, long readAt);
  }

  /** The look-ups of one reading. */
  private static final class Reading {
    private final Map<Wallet, CompletableFuture<AppCaller>> lookups = new LinkedHashMap<>();
    private volatile boolean isOverdue;
  }

  private final AppDirectory directory;
  private final Results results;
  private final Supplier<Duration> maxInterval;
  private final Ticker ticker;
  private final Scheduler scheduler;

  // Guarded by the lock of this object, which is never held while another part is called.
  private final Map<Wallet, CompletableFuture<AppCaller>> open = new HashMap<>();
  private final Map<Priority, Queue<Wallet>> queues = new EnumMap<>(Priority.class);
  private final List<Reading> readings = new ArrayList<>();
  private final ReadingPace pace;
  private boolean isScheduled;

  /**
   * Creates an empty queue.
   *
   * @param maxInterval returns the longest time for which wallets are gathered
   */
  SharedLookups(
      AppDirectory directory,
      Results results,
      Supplier<Duration> maxInterval,
      Ticker ticker,
      Scheduler scheduler) {
    this.directory = directory;
    this.results = results;
    this.maxInterval = maxInterval;
    this.ticker = ticker;
    this.scheduler = scheduler;
    this.pace = new ReadingPace(ticker.nanos());
    for (Priority priority : Priority.values()) {
      queues.put(priority, new ArrayDeque<>());
    }
  }

  /** Returns the failure of a call for which there is no room. */
  static KmsException crowded() {
    return KmsException.unavailable("too many other wallets are being looked up");
  }

  /** Returns the unfinished look-up of {@code wallet}, or else queues one. Never waits. */
  CompletableFuture<AppCaller> request(Wallet wallet, Priority priority) {
    CompletableFuture<AppCaller> lookup = new CompletableFuture<>();
    synchronized (this) {
      if (open.containsKey(wallet)) {
        return open.get(wallet);
      }
      if (queues.get(priority).size() >= MAX_QUEUED) {
        return CompletableFuture.failedFuture(crowded());
      }
      open.put(wallet, lookup);
      queues.get(priority).add(wallet);
    }
    scheduleReading();
    return lookup;
  }

  private void scheduleReading() {
    Duration wait;
    synchronized (this) {
      boolean isEmpty = queues.values().stream().allMatch(Queue::isEmpty);
      boolean hasRoom =
          readings.size() < READINGS_AT_ONCE && readings.stream().allMatch(it -> it.isOverdue);
      if (isEmpty || isScheduled || !hasRoom) {
        return;
      }
      isScheduled = true;
      wait = pace.reserve(ticker.nanos());
    }
    if (wait.isZero()) {
      startReading(wait);
    } else {
      scheduler.after(wait, () -> startReading(wait));
    }
  }

  private void startReading(Duration waited) {
    try {
      scheduler.execute(() -> read(take(), waited));
    } catch (RejectedExecutionException e) {
      end(take(), new KmsException(Kind.UNAVAILABLE, "this node is too busy, or shutting down", e));
    }
  }

  private void markOverdue(Reading reading) {
    reading.isOverdue = true;
    scheduleReading();
  }

  /** Begins a reading of the most urgent wallets. */
  private synchronized Reading take() {
    Reading reading = new Reading();
    isScheduled = false;
    readings.add(reading);
    for (Queue<Wallet> queue : queues.values()) {
      while (!queue.isEmpty() && reading.lookups.size() < WALLETS_AT_ONCE) {
        Wallet wallet = queue.remove();
        reading.lookups.put(wallet, open.get(wallet));
      }
    }
    return reading;
  }

  private void read(Reading reading, Duration waited) {
    List<Wallet> wallets = List.copyOf(reading.lookups.keySet());
    Scheduler.Task alarm = scheduler.after(OVERDUE, () -> markOverdue(reading));
    try {
      long start = ticker.nanos();
      List<Attempt<AppCaller>> found = findAll(wallets);
      adjustPace(start, found, waited);
      for (int i = 0; i < wallets.size(); i++) {
        Wallet wallet = wallets.get(i);
        complete(wallet, reading.lookups.get(wallet), found.get(i), start);
      }
    } finally {
      alarm.cancel();
      end(reading, new IllegalStateException("a look-up failed unexpectedly"));
    }
  }

  private List<Attempt<AppCaller>> findAll(List<Wallet> wallets) {
    try {
      return directory.findAll(wallets);
    } catch (KmsException e) {
      return Collections.nCopies(wallets.size(), Attempt.failed(e));
    }
  }

  private void adjustPace(long start, List<Attempt<AppCaller>> found, Duration waited) {
    long now = ticker.nanos();
    Duration interval = ReadingPace.pauseAfter(now - start, maxInterval.get());
    synchronized (this) {
      if (found.size() == 1 && found.get(0).result().isPresent()) {
        pace.waitedAlone(waited, now);
      }
      pace.setInterval(interval);
    }
  }

  private void complete(
      Wallet wallet, CompletableFuture<AppCaller> lookup, Attempt<AppCaller> found, long readAt) {
    Attempt<AppCaller> kept = Attempt.of(() -> results.keep(wallet, found, readAt));
    synchronized (this) {
      open.remove(wallet, lookup);
    }
    try {
      lookup.complete(kept.get());
    } catch (RuntimeException e) {
      lookup.completeExceptionally(e);
    }
  }

  /** Ends a reading. Its look-ups that have no result yet fail with {@code failure}. */
  private void end(Reading reading, RuntimeException failure) {
    synchronized (this) {
      readings.remove(reading);
      reading.lookups.forEach(open::remove);
    }
    reading.lookups.values().forEach(lookup -> lookup.completeExceptionally(failure));
    scheduleReading();
  }
}
