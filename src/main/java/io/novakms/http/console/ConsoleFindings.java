package io.novakms.http.console;

import io.novakms.config.KmsConfig;
import io.novakms.http.message.DisplayText;
import io.novakms.model.Wallet;
import io.novakms.node.ClusterFindings;
import io.novakms.node.ClusterFindings.Member;
import io.novakms.node.Finding;
import io.novakms.node.NodeFindings;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.PeerSnapshot;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The findings on a node's page: its own, and those about the cluster as this node sees it. */
final class ConsoleFindings {
  private ConsoleFindings() {}

  static List<Finding> of(NodeObserver node, NodeSnapshot now, KmsConfig config) {
    List<Finding> found = new ArrayList<>();
    // The gate already says all there is to say about a node that is alone or not a member.
    if (now.isOperator() && now.majority().members() > 1) {
      found.addAll(ClusterFindings.of(members(now, config)));
    }
    found.addAll(NodeFindings.of(node, now, config));
    found.sort(Finding.BY_URGENCY);
    return found;
  }

  private static List<Member> members(NodeSnapshot now, KmsConfig config) {
    List<Member> members = new ArrayList<>();
    members.add(Member.of(now.url().map(DisplayText::text).orElse("this node"), now));
    Set<Wallet> unreachable = now.majority().unreachable();
    for (PeerSnapshot peer : ConsoleCluster.currentPeers(now, config)) {
      members.add(member(peer, unreachable.contains(peer.peer().wallet())));
    }
    for (Wallet unreadable : now.members().unknown().keySet()) {
      members.add(Member.silent(unreadable.address(), true));
    }
    return members;
  }

  private static Member member(PeerSnapshot peer, boolean isUnreachable) {
    String name = DisplayText.text(peer.peer().shownUrl());
    Optional<PeerStatus> status = peer.probe().flatMap(Probe::status);
    if (isUnreachable || status.isEmpty()) {
      return Member.silent(name, isUnreachable && peer.state() != PeerSnapshot.State.UNKNOWN);
    }
    return Member.of(name, status.get());
  }
}
