package io.novakms.node;

import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the other members reported of themselves when their status was last asked for: hints, as it
 * is not signed.
 *
 * @param members who they are
 * @param probes how the status of each was last asked for; empty where that has not ended yet
 */
record PeerReports(PeerSet members, Function<Wallet, Optional<Probe>> probes) {
  /** Whether each was asked, and answered or failed to. */
  boolean areAsked() {
    return members.peers().stream().allMatch(peer -> probes.apply(peer.wallet()).isPresent());
  }

  /** Whether one serves other nodes. */
  boolean anyServes() {
    return reporting(PeerStatus::servesPeers).findAny().isPresent();
  }

  /** Returns those that serve and do not say that they lack something; legacy members never do. */
  List<Peer> servingAll() {
    return reporting(its -> its.servesPeers() && its.details().isCaughtUp().orElse(true)).toList();
  }

  /**
   * Returns which of {@code those} report that they have everything that a majority acknowledged.
   */
  List<Peer> caughtUp(Set<Wallet> those) {
    return reporting(status -> status.details().isCaughtUp().orElse(false))
        .filter(peer -> those.contains(peer.wallet()))
        .toList();
  }

  /** Returns which of {@code those} serve other nodes, whether or not they have caught up. */
  List<Peer> serving(Set<Wallet> those) {
    return reporting(PeerStatus::servesPeers).filter(one -> those.contains(one.wallet())).toList();
  }

  /** Returns whether one neither serves nor reports a loss of its data. */
  boolean isAnyAbsent() {
    long present = reporting(its -> its.servesPeers() || its.details().hasLostData()).count();
    return present < members.peers().size();
  }

  private Stream<Peer> reporting(Predicate<PeerStatus> what) {
    return members.peers().stream()
        .filter(
            peer -> probes.apply(peer.wallet()).flatMap(Probe::status).filter(what).isPresent());
  }
}
