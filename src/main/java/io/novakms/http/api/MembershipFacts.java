package io.novakms.http.api;

import io.novakms.http.message.DisplayText;
import io.novakms.model.Wallet;
import io.novakms.node.MajoritySnapshot;
import io.novakms.node.NodeSnapshot;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerDetails;
import io.novakms.sync.membership.MembershipStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The fields of {@code /status} and the console about majorities and membership changes. */
public final class MembershipFacts {
  private MembershipFacts() {}

  /** Adds the fields to {@code facts}, and returns it. */
  public static Facts addTo(Facts facts, NodeSnapshot now) {
    MajoritySnapshot majority = now.reachedMajority();
    MembershipStatus membership = now.replication().membership();
    return facts
        .with(
            "majority",
            new Facts()
                .with("members", majority.members())
                .with("needed", majority.needed())
                .with("reachable", majority.reachable())
                .with("available", majority.isAvailable()))
        .with(
            "unreachable_members",
            first(majority.unreachable()).stream().map(wallet -> record(now, wallet)).toList())
        .with(
            "membership",
            new Facts()
                .with("settled", membership.log().isSettled())
                .with("behind", membership.isBehind())
                .with("members", first(membership.members()))
                .with("awaited", first(membership.awaited())));
  }

  private static Facts record(NodeSnapshot now, Wallet wallet) {
    Optional<Peer> peer = now.members().peer(wallet);
    return new Facts()
        .with("wallet", wallet)
        .with("instance_id", peer.map(known -> known.member().instance().id().toString()))
        .with("url", peer.map(known -> DisplayText.text(known.shownUrl())))
        .with("rejection", now.cluster().rejection(wallet).map(DisplayText::text));
  }

  private static List<Wallet> first(Set<Wallet> wallets) {
    return wallets.stream().limit(PeerDetails.MAX_SEEN).toList();
  }
}
