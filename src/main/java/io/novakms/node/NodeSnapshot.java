package io.novakms.node;

import io.novakms.handover.HandoverSnapshot;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.Incarnations;
import io.novakms.registry.Member;
import io.novakms.secret.SecretStanding;
import io.novakms.secret.SecretStatus;
import io.novakms.secret.rotation.RotationStatus;
import io.novakms.store.StoreTotals;
import io.novakms.tee.TeeIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of this node at one instant, as {@code /status}, {@code /nodes}, the console, JMX and
 * metrics show it. Nothing secret is in it.
 *
 * @param takenAt the instant, by this node's clock
 * @param identity the wallet and key of the TEE; empty until the TEE was first reached
 * @param url where this node listens: as configured, else as registered
 * @param bootEpoch changes with each start of this node
 * @param incarnation the number of its incarnation, which grows with each start
 * @param incarnations the latest incarnation of each other member that this node knows of
 * @param replication how requests of apps depend on other members
 * @param gate whether this node serves
 * @param secret where the master secret came from
 * @param standing which secret it has served, and which it accepts
 * @param rotation its generation, and any rotation under way
 * @param handover what this node runs, and which other images may have the secret
 * @param isAlive whether ticks still come to an end
 * @param ticks the latest ticks that came to an end, oldest first
 * @param store the store's running totals, which follow later changes
 * @param changes the sequence number of the latest change in the store's feed
 * @param journal what is on its disk
 * @param cluster the other members
 */
public record NodeSnapshot(
    Instant takenAt,
    Optional<TeeIdentity> identity,
    Optional<String> url,
    String bootEpoch,
    long incarnation,
    Incarnations incarnations,
    ReplicationSnapshot replication,
    GateSnapshot gate,
    SecretStatus secret,
    SecretStanding standing,
    RotationStatus rotation,
    HandoverSnapshot handover,
    boolean isAlive,
    List<TickReport> ticks,
    StoreTotals store,
    long changes,
    JournalSnapshot journal,
    ClusterSnapshot cluster) {
  /** Takes a copy that can't change. */
  public NodeSnapshot {
    ticks = List.copyOf(ticks);
  }

  /** Returns the newest generation of the master secret; empty until a secret is verified. */
  public Optional<Integer> generation() {
    return rotation.generation().stream().boxed().findFirst();
  }

  /** The membership as the registry last gave it. */
  public PeerSet members() {
    return cluster.members();
  }

  /** Whether the registry vouches for this node. */
  public boolean isOperator() {
    return members().self().filter(Member::isEligible).isPresent();
  }

  /**
   * Returns whether this process is in an ordinary step of its start: it has yet to open or to
   * catch up for the first time, reports no fault, and has not waited unusually long.
   */
  public boolean isStarting() {
    boolean isStep =
        gate.closed()
            .map(closed -> closed.reason().isStartStep() && gate.openings() == 0)
            .orElse(!replication.catchUp().isCaughtUp() && gate.openings() == 1);
    return isStep
        && !replication.hasLostData()
        && takenAt.isBefore(gate.since().plus(Reason.MAX_START_STEP));
  }

  /** Whether this node stores what apps write. */
  public boolean takesWrites() {
    return gate.isOpen()
        && gate.graceLeft().isEmpty()
        && journal.takesRecords()
        && majority().allows(replication.concern());
  }

  /** Returns whether a majority of the members would acknowledge a write. Takes O(members). */
  public MajoritySnapshot majority() {
    return MajoritySnapshot.ofWriters(this);
  }

  /** Returns whether this node reaches a majority, even one with faulty disks. Takes O(members). */
  public MajoritySnapshot reachedMajority() {
    return MajoritySnapshot.ofReached(this);
  }

  /** The latest tick that came to an end. */
  public Optional<TickReport> lastTick() {
    return ticks.isEmpty() ? Optional.empty() : Optional.of(ticks.getLast());
  }

  /** How long ago the chain was last read; empty before the first read. */
  public Optional<Duration> chainAge() {
    return members().refreshedAt().map(read -> Duration.between(read, takenAt));
  }

  /** Returns this node's wallet; empty until its TEE has reported it. */
  public Optional<Wallet> wallet() {
    return identity.map(TeeIdentity::wallet);
  }
}
