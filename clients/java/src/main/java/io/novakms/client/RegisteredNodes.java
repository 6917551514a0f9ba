package io.novakms.client;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * The nodes that the registry lists. While it can't be read, those that it listed before go on
 * being asked.
 */
final class RegisteredNodes extends Nodes {
  private static final Duration FRESH = Duration.ofMinutes(5);

  /** How often the registry is asked about the same nodes at most, once it was asked again. */
  private static final Duration BETWEEN = Duration.ofSeconds(5);

  /** Each attempt delays one call. If no node answers, the registry is asked sooner. */
  static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

  static final int READ_SHARE = 4;

  private final Registry registry;
  private final BigInteger appId;
  private final Function<Deadline, Pauses> retries;
  private final ReentrantLock reading = new ReentrantLock();
  private volatile List<Node> known = List.of();
  private volatile Deadline freshUntil = Deadline.in(Duration.ZERO);
  private volatile Deadline notBefore = Deadline.in(Duration.ZERO);

  /** Whether the registry was asked again because of the present nodes. */
  private volatile boolean isDoubted;

  /** The nodes of app {@code appId}; a look that fails is repeated as {@code retries} says. */
  RegisteredNodes(Registry registry, BigInteger appId, Function<Deadline, Pauses> retries) {
    this.retries = retries;
    this.registry = registry;
    this.appId = appId;
  }

  @Override
  List<Node> now(Deadline deadline) {
    if (!freshUntil.hasPassed()) {
      return known;
    }
    if (!known.isEmpty()) {
      // One caller looks; the others need not wait.
      if (reading.tryLock()) {
        try {
          // A silent provider must leave the call time for the nodes that are known.
          read(Deadline.in(deadline.left().dividedBy(READ_SHARE)));
        } catch (NodeException | IllegalArgumentException e) {
          freshUntil = Deadline.in(AFTER_FAILURE);
          notBefore = Deadline.in(BETWEEN);
        } finally {
          reading.unlock();
        }
      }
      return known;
    }
    return first(deadline);
  }

  private List<Node> first(Deadline deadline) {
    Pauses pauses = retries.apply(deadline);
    while (true) {
      RuntimeException failure;
      try {
        readUnlessKnown(deadline);
        if (!known.isEmpty()) {
          return known;
        }
        failure = new IllegalArgumentException("it lists no node of app " + appId + " that serves");
      } catch (NodeException | IllegalArgumentException e) {
        failure = e;
      }
      boolean isPermanent = failure instanceof NodeException e && e.isPermanent();
      if (isPermanent || !pauses.await(Duration.ZERO)) {
        throw new NovaKmsException.Unavailable(
            "no node was found in the registry: " + failure.getMessage(), failure);
      }
    }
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
    List<Node> found = registry.nodes(appId, deadline);
    if (!found.isEmpty()) {
      isDoubted &= found.equals(known);
      known = found;
      freshUntil = Deadline.in(FRESH);
      notBefore = Deadline.in(BETWEEN);
    }
  }

  @Override
  void release() {
    registry.release();
  }

  @Override
  void noneAnswers() {
    if (!isDoubted || notBefore.hasPassed()) {
      isDoubted = true;
      freshUntil = Deadline.in(Duration.ZERO);
    }
  }
}
