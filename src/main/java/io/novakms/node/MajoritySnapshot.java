package io.novakms.node;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.Probe;
import io.novakms.sync.PushFailure;
import io.novakms.sync.push.PeerProgress;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whether this node reaches enough members for a write, judged by its latest probes and pushes. A
 * member that has not been probed yet is not reported as unreachable.
 *
 * @param members the number of members, this node included
 * @param reachable how many of them would acknowledge a write, this node included
 * @param isAvailable whether those are a majority of every membership that is in force; false while
 *     this node is not a member
 * @param unreachable the registered members that do not respond, in the order of their wallets
 */
public record MajoritySnapshot(
    int members, int reachable, boolean isAvailable, Set<Wallet> unreachable) {
  private static final Set<String> NO_RESPONSE =
      Set.of(PushFailure.Kind.UNREACHABLE.code(), PushFailure.Kind.TIMED_OUT.code());

  static MajoritySnapshot of(
      ClusterSnapshot cluster, Optional<Wallet> self, boolean isMember, ReplicationSnapshot own) {
    Set<Wallet> unreachable = new TreeSet<>(cluster.members().unknown().keySet());
    self.ifPresent(unreachable::remove);
    int members = 1 + cluster.peers().size() + unreachable.size();
    Set<Wallet> acknowledging = new HashSet<>();
    for (PeerSnapshot peer : cluster.peers()) {
      Wallet wallet = peer.peer().wallet();
      Optional<PeerProgress> push = cluster.push(wallet);
      if (isSilent(peer, push)) {
        unreachable.add(wallet);
      } else if (!isClosed(push) && !hasLostData(peer, push)) {
        acknowledging.add(wallet);
      }
    }
    int reachable = acknowledging.size() + (own.hasLostData() ? 0 : 1);
    self.filter(any -> !own.hasLostData()).ifPresent(acknowledging::add);
    boolean isAvailable =
        isMember
            && reachable >= new Majority(members).size()
            && own.membership().quorum().isHeldBy(acknowledging);
    return new MajoritySnapshot(members, reachable, isAvailable, unreachable);
  }

  /** Returns the size of a majority. */
  public int needed() {
    return new Majority(members).size();
  }

  /** Returns whether a write with {@code concern} can succeed. */
  public boolean allows(WriteConcern concern) {
    return reachable >= new Majority(members).replicas(concern)
        && (isAvailable || concern.compareTo(WriteConcern.MAJORITY) < 0);
  }

  /** A probe can be half a minute old, so a later push overrules it. */
  private static boolean isSilent(PeerSnapshot peer, Optional<PeerProgress> push) {
    Instant probedAt = peer.probe().map(Probe::checkedAt).orElse(Instant.MIN);
    boolean hasFailedSince =
        push.filter(last -> last.failure().filter(NO_RESPONSE::contains).isPresent())
            .flatMap(PeerProgress::lastFailure)
            .filter(probedAt::isBefore)
            .isPresent();
    boolean hasSucceededSince =
        push.flatMap(PeerProgress::lastSuccess).filter(probedAt::isBefore).isPresent();
    return peer.peer().fault().isPresent()
        || hasFailedSince
        || peer.probe().isPresent() && !peer.isSeen() && !hasSucceededSince;
  }

  private static boolean hasLostData(PeerSnapshot peer, Optional<PeerProgress> push) {
    Instant acknowledgedAt = push.flatMap(PeerProgress::lastSuccess).orElse(Instant.MIN);
    return peer.probe()
        .filter(probe -> probe.checkedAt().isAfter(acknowledgedAt))
        .flatMap(Probe::status)
        .filter(status -> status.details().hasLostData())
        .isPresent();
  }

  private static boolean isClosed(Optional<PeerProgress> push) {
    return push.flatMap(PeerProgress::failure)
        .filter(PushFailure.Kind.NOT_SERVING.code()::equals)
        .isPresent();
  }
}
