package io.novakms.node;

import io.novakms.message.OutageReport;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the members' votes during one outage, and decides until when it is confirmed. All times
 * are nanoseconds of the ticker. Not thread-safe.
 *
 * <p>A member confirms the outage if its reads fail, and its last reading is at most a lease later
 * than this node's. With a later one it may have seen a revocation that this node has missed. A
 * confirmation counts for as long as that reading is old, and at most for a lease, so a single slow
 * reading of a healthy member is worth little.
 */
final class OutageVotes {
  /** Members are asked often until the grace period has begun, and then less often. */
  private static final int EARLY_POLLS_PER_LEASE = 16;

  private static final int POLLS_PER_LEASE = 4;

  /** The part of a lease for which a member's first response is awaited. */
  private static final int PATIENCE_DIVISOR = 8;

  private final long lastReading;
  private final long lease;
  private final int needed;
  private final Map<Wallet, Voter> voters = new HashMap<>();

  private static final class Voter {
    private final long firstAsked;
    private long lastAsked;
    private boolean isUnderWay;
    private boolean hasResponded;
    private long confirmsUntil;
    private long objectsUntil;

    Voter(long now) {
      this.firstAsked = now;
      this.confirmsUntil = now;
      this.objectsUntil = now;
    }
  }

  /**
   * Creates a count without votes.
   *
   * @param members the number of last known members, this node included
   * @param lastReading when this node's last good reading began
   */
  OutageVotes(int members, long lastReading, Duration lease) {
    this.lastReading = lastReading;
    this.lease = lease.toNanos();
    this.needed = Math.max(2, new Majority(members).size()) - 1;
  }

  /** Returns the shortest time between two questions to a member. */
  static Duration step(Duration lease) {
    return lease.dividedBy(EARLY_POLLS_PER_LEASE);
  }

  /** Returns whether {@code member} is to be asked now, and if so records the question. */
  boolean takeTurn(Wallet member, long now) {
    Voter voter = voters.get(member);
    long pause = now - lastReading < 2 * lease ? 0 : lease / POLLS_PER_LEASE;
    if (voter == null) {
      voter = new Voter(now);
      voters.put(member, voter);
    } else if (voter.isUnderWay || now - voter.lastAsked < pause) {
      return false;
    }
    voter.isUnderWay = true;
    voter.lastAsked = now;
    return true;
  }

  /** Records the response to the latest question to {@code member}. */
  void count(Wallet member, OutageVote vote, long now) {
    Voter voter = voters.get(member);
    voter.isUnderWay = false;
    voter.hasResponded = true;
    if (vote instanceof OutageVote.Reported reported && confirms(reported.report(), now)) {
      // From the question, because a host can delay the response.
      voter.confirmsUntil =
          voter.lastAsked + Math.min(lease, reported.report().readAge().toNanos());
      voter.objectsUntil = now;
    } else if (!(vote instanceof OutageVote.Silent)) {
      voter.confirmsUntil = now;
      voter.objectsUntil = now + lease;
    }
  }

  private boolean confirms(OutageReport report, long now) {
    return report.readsFail() && now - report.readAge().toNanos() - lastReading <= lease;
  }

  /** Returns a member that reads the chain, or has read it later than this node. */
  Optional<Wallet> objector(long now) {
    return voters.entrySet().stream()
        .filter(voter -> voter.getValue().objectsUntil - now > 0)
        .map(Map.Entry::getKey)
        .min(Comparator.naturalOrder());
  }

  /** Returns until when the outage is confirmed; empty if it is not confirmed now. */
  Optional<Long> confirmedUntil(long now) {
    boolean isAwaited =
        voters.values().stream()
            .anyMatch(
                voter -> !voter.hasResponded && now - voter.firstAsked < lease / PATIENCE_DIVISOR);
    List<Long> left =
        voters.values().stream()
            .map(voter -> voter.confirmsUntil - now)
            .filter(nanos -> nanos > 0)
            .sorted(Comparator.reverseOrder())
            .toList();
    return isAwaited || left.size() < needed || objector(now).isPresent()
        ? Optional.empty()
        : Optional.of(now + left.get(needed - 1));
  }
}
