package io.novakms.client;

import io.novakms.client.RegistrySchedule.Extent;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/**
 * The nodes that the registry lists. While it can't be read, those that it listed before go on
 * being asked, unless a later result contradicts their records.
 */
final class RegisteredNodes extends Nodes {
  /** Each attempt delays one call. If no node answers, the registry is asked sooner. */
  static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

  static final int READ_SHARE = 4;

  private static final long FIRST_PAUSE_MILLIS = 1000;
  private static final int MAX_DOUBLINGS = 3;

  private final Registry registry;
  private final BigInteger appId;
  private final Function<Deadline, Pauses> retries;
  private final ReentrantLock reading = new ReentrantLock();
  private volatile List<Node> known = List.of();
  private final RegistrySchedule schedule;
  private final RegistryResults results;
  private volatile boolean hasHadNodes;

  /** The latest complete reading. Guarded by {@link #reading}. */
  private Registry.Reading latest;

  /** The nodes of app {@code appId}; a look that fails is repeated as {@code retries} says. */
  RegisteredNodes(Registry registry, BigInteger appId, Function<Deadline, Pauses> retries) {
    this(registry, appId, retries, () -> System.nanoTime() / 1e9);
  }

  /** The same with a monotonic {@code clock} that counts seconds. */
  RegisteredNodes(
      Registry registry,
      BigInteger appId,
      Function<Deadline, Pauses> retries,
      DoubleSupplier clock) {
    this.schedule = new RegistrySchedule(clock);
    this.results = new RegistryResults(clock);
    this.latest = new Registry.Reading(appId, Map.of());
    this.retries = retries;
    this.registry = registry;
    this.appId = appId;
  }

  @Override
  List<Node> now(Deadline deadline) {
    confirm(deadline);
    // One caller looks; the others need not wait.
    if (!known.isEmpty() && reading.tryLock()) {
      try {
        schedule.take().ifPresent(extent -> tryReading(extent, deadline, results.count()));
      } finally {
        reading.unlock();
      }
    }
    List<Node> nodes = known;
    return nodes.isEmpty() ? first(deadline) : nodes;
  }

  /** Waits for an overdue reading for as long as the provider delivers results. */
  private void confirm(Deadline deadline) {
    long first = results.count();
    long seen = -1;
    while (!known.isEmpty() && schedule.isOverdue() && seen != results.count()) {
      seen = results.count();
      inTurn(
          deadline,
          () -> {
            if (schedule.isOverdue()) {
              tryReading(Extent.ROUTINE, deadline, first);
            }
          });
    }
  }

  @Override
  void allRefuse(Deadline deadline) {
    if (!known.isEmpty()) {
      // The caller gives up if the list is the same, so it waits for a reading in progress.
      inTurn(
          deadline,
          () ->
              schedule
                  .takeAfterRefusal()
                  .ifPresent(extent -> tryReading(extent, deadline, results.count())));
    }
  }

  /** Runs {@code work} after the reading in progress, unless that takes too long. */
  private void inTurn(Deadline deadline, Runnable work) {
    try {
      if (reading.tryLock(deadline.left().toNanos() / READ_SHARE, TimeUnit.NANOSECONDS)) {
        try {
          work.run();
        } finally {
          reading.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reads for a call that began when {@code countBefore} results had arrived. */
  private void tryReading(Extent extent, Deadline call, long countBefore) {
    try {
      // A silent provider must leave the call time for the nodes that are known.
      read(extent, Deadline.in(call.left().dividedBy(READ_SHARE)));
    } catch (NodeException | IllegalArgumentException e) {
      // An interrupt says nothing about the provider, so the next call must still read.
      boolean isInterrupted = Thread.currentThread().isInterrupted();
      if (extent == Extent.ROUTINE && results.count() == countBefore && !isInterrupted) {
        schedule.unreadable();
      }
    }
  }

  private List<Node> first(Deadline deadline) {
    Pauses pauses = retries.apply(deadline);
    for (int round = 0; ; round++) {
      RuntimeException failure;
      Duration pause = Duration.ZERO;
      try {
        readUnlessKnown(deadline);
        List<Node> nodes = known;
        if (!nodes.isEmpty()) {
          return nodes;
        }
        failure = new IllegalArgumentException("it lists no node of app " + appId + " that serves");
      } catch (NodeException | IllegalArgumentException e) {
        failure = e;
        pause = backOff(round, deadline);
      }
      boolean isPermanent = failure instanceof NodeException e && e.isPermanent();
      if (isPermanent || !pauses.await(pause)) {
        throw new NovaKmsException.Unavailable(
            "no node was found in the registry: " + failure.getMessage(), failure);
      }
    }
  }

  /** Spreads the instances that start together over time, and leaves time for a last attempt. */
  private static Duration backOff(int round, Deadline deadline) {
    long longest = FIRST_PAUSE_MILLIS << Math.min(round, MAX_DOUBLINGS);
    long millis = ThreadLocalRandom.current().nextLong(longest / 2, longest);
    return Duration.ofMillis(Math.min(millis, deadline.left().toMillis() / 2));
  }

  @Override
  boolean isOnChain() {
    return true;
  }

  @Override
  boolean isKnown() {
    return hasHadNodes;
  }

  /** The first calls of a burst share one read. */
  @Override
  void readUnlessKnown(Deadline deadline) {
    try {
      if (!reading.tryLock(deadline.left().toNanos(), TimeUnit.NANOSECONDS)) {
        throw NodeException.noAnswer("the chain provider did not answer in time", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw NodeException.noAnswer("interrupted", e);
    }
    try {
      if (known.isEmpty()) {
        read(Extent.FULL, deadline);
      }
    } finally {
      reading.unlock();
    }
  }

  private void read(Extent extent, Deadline deadline) {
    Set<Registry.Call> used = new HashSet<>();
    try {
      latest =
          Registry.read(
              appId,
              call -> {
                ContractAnswer result =
                    results.get(call, extent.maxAge(call), () -> registry.fetch(call, deadline));
                used.add(call);
                return result;
              });
      double oldest = results.retain(used);
      // Other callers use the list without the lock once it is no longer overdue.
      publish();
      schedule.completed(oldest);
    } catch (NodeException | IllegalArgumentException e) {
      publish();
      throw e;
    }
  }

  private void publish() {
    List<Node> found = latest.after(results).nodes();
    schedule.ended(!found.equals(known));
    known = found;
    hasHadNodes |= !found.isEmpty();
  }

  @Override
  void release() {
    registry.release();
  }

  @Override
  void noneAnswers() {
    schedule.noneAnswers();
  }

  @Override
  void answered() {
    schedule.answered();
  }
}
