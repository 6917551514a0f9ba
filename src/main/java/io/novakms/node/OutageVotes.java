package io.novakms.node;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.node.OutageTally.Reading;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Schedules the questions to the members during one outage, and counts their votes twice: on the
 * node's last reading, which keeps the gate open, and on its last renewal of the apps' permissions.
 * The renewal is older if the provider answered just long enough for a tick. All times are
 * nanoseconds of the ticker. Not thread-safe.
 */
final class OutageVotes {
  /** Members are asked often until the grace period has begun, and then less often. */
  private static final int EARLY_POLLS_PER_LEASE = 16;

  private static final int POLLS_PER_LEASE = 4;

  /** The part of a lease for which a member's first response is awaited. */
  private static final int PATIENCE_DIVISOR = 8;

  private final long lastReading;
  private final long lease;
  private final OutageTally onReading;
  private final OutageTally onRenewal;
  private final Map<Wallet, Voter> voters = new HashMap<>();

  /**
   * The result of one tally.
   *
   * @param confirmedUntil empty if the reading is not confirmed now
   * @param overruledAt when earlier confirmations end at the latest; empty if no member objects
   */
  record Verdict(Optional<Long> confirmedUntil, Optional<Long> overruledAt) {}

  private static final class Voter {
    private final long firstAsked;
    private long lastAsked;
    private boolean isUnderWay;
    private boolean hasResponded;

    Voter(long now) {
      this.firstAsked = now;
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
    int needed = Math.max(2, new Majority(members).size()) - 1;
    this.onReading = new OutageTally(needed, lease);
    this.onRenewal = new OutageTally(needed, lease);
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
  void count(Wallet member, OutageVote vote, Reading renewal, long now) {
    Voter voter = voters.get(member);
    voter.isUnderWay = false;
    voter.hasResponded = true;
    Reading reading = new Reading(lastReading, renewal.findings());
    onReading.count(member, vote, reading, voter.lastAsked, now);
    onRenewal.count(member, vote, renewal, voter.lastAsked, now);
  }

  /** Returns a member that reads the chain, or has found a change that this node has missed. */
  Optional<Wallet> objector(long now) {
    return onReading.objector(now);
  }

  /** Returns the result for the node's last reading. */
  Verdict onReading(long now) {
    return verdict(onReading, now);
  }

  /** Returns the result for the node's last renewal of permissions. */
  Verdict onRenewal(long now) {
    return verdict(onRenewal, now);
  }

  private Verdict verdict(OutageTally tally, long now) {
    boolean isAwaited =
        voters.values().stream()
            .anyMatch(
                voter -> !voter.hasResponded && now - voter.firstAsked < lease / PATIENCE_DIVISOR);
    return new Verdict(
        isAwaited ? Optional.empty() : tally.confirmedUntil(now), tally.overruledAt(now));
  }
}
