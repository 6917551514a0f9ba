package io.novakms.client;

import io.novakms.client.RegistrySchedule.Due;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/**
 * The nodes that the registry lists. While it can't be read, those that it listed before go on
 * being asked.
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

  /** Guarded by {@link #reading}. */
  private Registry.Reading latest;

  /** The node that last answered a call; null if none has. */
  private volatile Node inUse;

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
    this.retries = retries;
    this.registry = registry;
    this.appId = appId;
  }

  @Override
  List<Node> now(Deadline deadline) {
    if (known.isEmpty()) {
      return first(deadline);
    }
    // One caller looks; the others need not wait.
    if (reading.tryLock()) {
      try {
        tryRefresh(schedule.take(), deadline);
      } finally {
        reading.unlock();
      }
    }
    return known;
  }

  @Override
  void allRefuse(Deadline deadline) {
    try {
      // The caller gives up if the list is the same, so it waits for a reading in progress.
      if (isKnown()
          && reading.tryLock(deadline.left().toNanos() / READ_SHARE, TimeUnit.NANOSECONDS)) {
        try {
          tryRefresh(schedule.takeAfterRefusal(), deadline);
        } finally {
          reading.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void tryRefresh(Due due, Deadline call) {
    try {
      // A silent provider must leave the call time for the nodes that are known.
      refresh(due, Deadline.in(call.left().dividedBy(READ_SHARE)));
    } catch (NodeException | IllegalArgumentException e) {
      schedule.failed();
    }
  }

  private void refresh(Due due, Deadline deadline) {
    if (due == Due.NOTHING) {
      return;
    }
    Node checked = Optional.ofNullable(inUse).flatMap(this::listedAs).orElse(known.get(0));
    if (due == Due.CHECK && registry.isUnchanged(appId, latest, checked, deadline)) {
      schedule.read(false, false);
    } else {
      read(deadline);
    }
  }

  private Optional<Node> listedAs(Node node) {
    return known.stream().filter(listed -> listed.wallet().equals(node.wallet())).findFirst();
  }

  private List<Node> first(Deadline deadline) {
    Pauses pauses = retries.apply(deadline);
    for (int round = 0; ; round++) {
      RuntimeException failure;
      Duration pause = Duration.ZERO;
      try {
        readUnlessKnown(deadline);
        if (!known.isEmpty()) {
          return known;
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
  boolean isKnown() {
    return !known.isEmpty();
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
        read(deadline);
      }
    } finally {
      reading.unlock();
    }
  }

  private void read(Deadline deadline) {
    Registry.Reading result = registry.read(appId, deadline);
    List<Node> found = result.nodes();
    if (!found.isEmpty()) {
      schedule.read(true, !found.equals(known));
      latest = result;
      known = found;
    } else {
      schedule.failed();
    }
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
  void answered(Node node) {
    inUse = node;
    schedule.answered();
  }
}
