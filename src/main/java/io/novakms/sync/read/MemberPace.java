package io.novakms.sync.read;

import io.novakms.model.Ticker;
import io.novakms.peer.Probe;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How quickly one member answers reads. It decides whom a read asks first, when the read turns to
 * another member, and when the next message may be sent. Thread-safe.
 */
final class MemberPace {
  /** A member is overdue this long after one and a half times its usual time. */
  private static final long SLACK_NANOS = Duration.ofMillis(25).toNanos();

  /** From this round trip on, a message does not wait for the response to the one before. */
  private static final long DISTANT_NANOS = Duration.ofMillis(20).toNanos();

  /** Older experience says nothing about the member, so the probes rank it again. */
  private static final long MEMORY_NANOS = Duration.ofSeconds(10).toNanos();

  /** The assumed round trip of a member that no probe has reached. */
  private static final long UNREACHED_NANOS = Duration.ofMillis(500).toNanos();

  private static final int MAX_IN_FLIGHT = 4;

  /** After a message that this many requests shared, the next one waits for more of them. */
  private static final int MANY_REQUESTS = 3;

  /** That wait takes the member's usual time, but no longer than this. */
  private static final long MAX_GATHERING_NANOS = Duration.ofMillis(5).toNanos();

  private final Ticker ticker;
  private final Supplier<Optional<Probe>> probe;

  // Guarded by the lock of this object.
  private final Deque<Long> inFlight = new ArrayDeque<>();
  private Outcome last;
  private long lastAt;
  private long usualNanos;
  private boolean wasShared;

  /** How a message ended. A member that answers but does not count has failed. */
  enum Outcome {
    ANSWERED,
    FAILED,
    TIMED_OUT
  }

  /**
   * The state at one moment. A read prefers the smallest.
   *
   * @param isSuspect whether the member has just failed, or is overdue
   * @param usualNanos how long it usually takes
   */
  record Rank(boolean isSuspect, long usualNanos) implements Comparable<Rank> {
    @Override
    public int compareTo(Rank other) {
      return isSuspect == other.isSuspect
          ? Long.compare(usualNanos, other.usualNanos)
          : Boolean.compare(isSuspect, other.isSuspect);
    }
  }

  MemberPace(Ticker ticker, Supplier<Optional<Probe>> probe) {
    this.ticker = ticker;
    this.probe = probe;
  }

  synchronized Rank rank() {
    boolean isOverdue = !inFlight.isEmpty() && untilOverdueNanos() <= 0;
    return new Rank(isOverdue || isRemembered() && last != Outcome.ANSWERED, usual());
  }

  /** Returns the time until the oldest message in flight is overdue, or a new one would be. */
  synchronized long untilOverdueNanos() {
    return patience() - (inFlight.isEmpty() ? 0 : ticker.nanos() - inFlight.getFirst());
  }

  /** Returns whether a message has timed out, and the next one is overdue too. */
  synchronized boolean isSilent() {
    return last == Outcome.TIMED_OUT
        && isRemembered()
        && !inFlight.isEmpty()
        && untilOverdueNanos() <= 0;
  }

  /**
   * Returns the pause before the next message; empty if one in flight has to end first.
   *
   * @param isFull whether no further question fits into the message
   */
  synchronized Optional<Duration> untilNextMessage(boolean isFull) {
    if (inFlight.size() >= MAX_IN_FLIGHT) {
      return Optional.empty();
    }
    if (isFull) {
      return Optional.of(Duration.ZERO);
    }
    if (inFlight.isEmpty()) {
      return Optional.of(wasShared ? ticker.until(lastAt + gatheringNanos()) : Duration.ZERO);
    }
    // A near member gets a second message only if the first may be lost: sharing saves CPU time.
    long roundTrip = roundTrip().orElse(0L);
    long gap =
        roundTrip >= DISTANT_NANOS
            ? Math.max(roundTrip, usual()) / (MAX_IN_FLIGHT - 1)
            : patience() * inFlight.size() * inFlight.size();
    return Optional.of(ticker.until(inFlight.getLast() + gap));
  }

  /** A message costs both nodes as much CPU time as several reads, so a busy node sends fewer. */
  private long gatheringNanos() {
    return usual() < DISTANT_NANOS ? Math.min(usual(), MAX_GATHERING_NANOS) : 0;
  }

  /** Notes a message with the questions of {@code requests} requests. */
  synchronized void sent(long requests) {
    wasShared = requests >= MANY_REQUESTS;
    inFlight.addLast(ticker.nanos());
  }

  /** Ends the message that was sent at about {@code sentAt}. */
  synchronized void ended(long sentAt, Outcome outcome) {
    inFlight.remove(
        inFlight.stream().filter(at -> at - sentAt <= 0).reduce((a, b) -> b).orElseThrow());
    long took = ticker.nanos() - sentAt;
    // One slow response, as on a new connection, must not make a near member look distant.
    usualNanos = outcome == Outcome.ANSWERED ? Math.min(took, (3 * usual() + took) / 4) : usual();
    last = outcome;
    lastAt = ticker.nanos();
  }

  private long patience() {
    return usual() * 3 / 2 + SLACK_NANOS;
  }

  private long usual() {
    return isRemembered() ? usualNanos : roundTrip().orElse(UNREACHED_NANOS);
  }

  private Optional<Long> roundTrip() {
    return probe.get().flatMap(Probe::roundTrip).map(Duration::toNanos);
  }

  private boolean isRemembered() {
    return last != null && ticker.nanos() - lastAt < MEMORY_NANOS;
  }
}
