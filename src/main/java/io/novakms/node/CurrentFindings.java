package io.novakms.node;

import io.novakms.config.KmsConfig;
import io.novakms.model.Wallet;
import io.novakms.node.ClusterFindings.Member;
import io.novakms.node.ClusterFindings.State;
import io.novakms.peer.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The findings of a node's page and metrics: its own, and those about the cluster as it sees it.
 */
public final class CurrentFindings {
  private CurrentFindings() {}

  /**
   * Returns the findings, critical ones first. Reads only memory.
   *
   * @param shown makes a registered URL, or a text that quotes one, safe to display
   */
  public static List<Finding> of(
      NodeObserver node, NodeSnapshot now, KmsConfig config, UnaryOperator<String> shown) {
    List<Finding> found = new ArrayList<>();
    // The gate already says all there is to say about a node that is alone or not a member.
    if (now.isOperator() && now.majority().members() > 1) {
      found.addAll(ClusterFindings.of(members(now, config, shown), config.writes().concern()));
    }
    found.addAll(NodeFindings.of(node, now, config));
    found.sort(Finding.BY_URGENCY);
    return found;
  }

  private static List<Member> members(
      NodeSnapshot now, KmsConfig config, UnaryOperator<String> shown) {
    List<Member> members = new ArrayList<>();
    members.add(Member.of(now.url().map(shown).orElse("this node"), now));
    for (PeerSnapshot peer : now.cluster().currentPeers(now.takenAt(), config)) {
      String name = shown.apply(peer.peer().shownUrl());
      members.add(member(name, peer, now.cluster(), shown));
    }
    for (Wallet unreadable : now.members().unknown().keySet()) {
      members.add(
          Member.down(unreadable.address(), now.cluster().rejection(unreadable).map(shown)));
    }
    return members;
  }

  private static Member member(
      String name, PeerSnapshot peer, ClusterSnapshot cluster, UnaryOperator<String> shown) {
    Participation part = cluster.participation(peer);
    if (part == Participation.SILENT && peer.state() != PeerSnapshot.State.UNKNOWN) {
      return Member.down(name, cluster.rejection(peer.peer().wallet()).map(shown));
    }
    Optional<PeerStatus> status = peer.status();
    if (status.isEmpty()) {
      return Member.unknown(name);
    }
    Member reported = Member.of(name, status.get());
    // A member that is starting, or in its grace period, refuses pushes for a known reason.
    boolean isUnexplained = reported.state() == State.SERVING && !reported.isInGrace();
    return part == Participation.REFUSING && isUnexplained
        ? new Member(name, State.REFUSING, "", false)
        : reported;
  }
}
