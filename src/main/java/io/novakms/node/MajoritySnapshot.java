package io.novakms.node;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.sync.PushFailure;
import io.novakms.sync.push.PeerProgress;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Whether this node reaches enough members, judged by its latest probes and pushes. A member that
 * has not been probed yet is not reported as unreachable.
 *
 * @param members the number of members
 * @param reachable how many of them count
 * @param isAvailable whether those are a majority of every membership that is in force; false while
 *     this node is not a member
 * @param unreachable the registered members that do not respond, in the order of their wallets
 */
public record MajoritySnapshot(
    int members, int reachable, boolean isAvailable, Set<Wallet> unreachable) {
  /** Counts this node, and the members that have not failed a push or reported lost data. */
  static MajoritySnapshot ofReached(NodeSnapshot now) {
    return of(now, true, peer -> isReached(peer, now.cluster().push(peer.peer().wallet())));
  }

  /** Counts only registered members that would acknowledge a write now. */
  static MajoritySnapshot ofWriters(NodeSnapshot now) {
    boolean isListed =
        now.isOperator() || now.wallet().filter(now.members().unknown()::containsKey).isPresent();
    return of(now, isListed, peer -> now.cluster().participation(peer) == Participation.FULL);
  }

  private static MajoritySnapshot of(
      NodeSnapshot now, boolean includesSelf, Predicate<PeerSnapshot> counts) {
    ClusterSnapshot cluster = now.cluster();
    Set<Wallet> unreachable = new TreeSet<>(cluster.members().unknown().keySet());
    now.wallet().ifPresent(unreachable::remove);
    int members = (includesSelf ? 1 : 0) + cluster.peers().size() + unreachable.size();
    Set<Wallet> counted = new HashSet<>();
    for (PeerSnapshot peer : cluster.peers()) {
      if (cluster.participation(peer) == Participation.SILENT) {
        unreachable.add(peer.peer().wallet());
      } else if (counts.test(peer)) {
        counted.add(peer.peer().wallet());
      }
    }
    boolean countsSelf = includesSelf && !now.replication().hasLostData();
    int reachable = counted.size() + (countsSelf ? 1 : 0);
    now.wallet().filter(any -> countsSelf).ifPresent(counted::add);
    boolean isAvailable =
        now.isOperator()
            && reachable >= new Majority(members).size()
            && now.replication().membership().quorum().isHeldBy(counted);
    return new MajoritySnapshot(members, reachable, isAvailable, unreachable);
  }

  private static boolean isReached(PeerSnapshot peer, Optional<PeerProgress> push) {
    Optional<String> failure = push.flatMap(PeerProgress::failure);
    return !failure.equals(Optional.of(PushFailure.Kind.NOT_SERVING.word()))
        && Participation.currentFailure(peer, push)
            .filter(Participation.NO_RESPONSE::contains)
            .isEmpty()
        && Participation.report(peer, push).filter(told -> told.details().hasLostData()).isEmpty();
  }

  /** Returns the size of a majority. */
  public int needed() {
    return sizes().size();
  }

  /** Returns whether a write with {@code concern} can succeed. */
  public boolean allows(WriteConcern concern) {
    return reachable >= sizes().replicas(concern)
        && (isAvailable || concern.compareTo(WriteConcern.MAJORITY) < 0);
  }

  /** A node that is not registered may know of no member. */
  private Majority sizes() {
    return new Majority(Math.max(1, members));
  }
}
