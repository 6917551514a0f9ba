package io.novakms.cli.node;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.LastKnownNodes;
import io.novakms.cli.Wait;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of asking every member of a cluster once.
 *
 * @param staleSince when the registry last listed these members; empty if it lists them now
 */
record ClusterCheck(ClusterView view, List<BrokenLinks.Link> broken, Optional<Instant> staleSince) {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Checks the members that the registry lists now. */
  static ClusterCheck of(ClusterNodes nodes) {
    return of(ClusterView.read(nodes), nodes, Optional.empty());
  }

  /** Checks the members that the registry listed earlier. */
  static ClusterCheck of(LastKnownNodes known, ClusterNodes nodes) {
    return of(ClusterView.of(known, nodes), nodes, Optional.of(known.readAt()));
  }

  private static ClusterCheck of(ClusterView view, ClusterNodes nodes, Optional<Instant> since) {
    List<MemberReport> members =
        BrokenLinks.rechecked(view.members(), nodes.transport(), () -> Wait.sleep(PAUSE));
    return new ClusterCheck(
        new ClusterView(members, view.superseded()), BrokenLinks.among(members), since);
  }

  /**
   * Returns whether all members serve and reach each other, a majority has caught up, and apps can
   * read and write.
   */
  boolean isHealthy() {
    long behind = view.members().stream().filter(MemberReport::isCatchingUp).count();
    return faults().isEmpty() && view.members().size() - behind >= view.majority();
  }

  /** Returns what has to end before the cluster is healthy and has finished every change. */
  List<String> obstacles() {
    List<String> obstacles = faults();
    if (obstacles.isEmpty()) {
      for (MemberReport member : view.members()) {
        if (member.isCatchingUp() || member.awaitsClaims()) {
          obstacles.add(member.url() + " has not caught up");
        } else if (!member.isLegacy() && !member.isSettledWith(view.wallets())) {
          obstacles.add(member.url() + " has not finished a change of the members");
        }
      }
    }
    return obstacles;
  }

  private List<String> faults() {
    List<String> faults = new ArrayList<>();
    staleSince.ifPresent(since -> faults.add("the chain can't be read"));
    if (view.members().isEmpty()) {
      faults.add("the registry lists no member");
    }
    for (MemberReport member : view.members()) {
      if (!member.serves() || member.graceLeft().isPresent()) {
        String cause = member.problem().isEmpty() ? "" : ": " + member.problem();
        faults.add(member.url() + " (" + member.state() + cause + ")");
      }
    }
    if (faults.isEmpty()) {
      broken.forEach(link -> faults.add(link.describe()));
    }
    // Fail only if all members are limited, so that a full store can be enlarged node by node.
    if (faults.isEmpty() && view.members().stream().allMatch(one -> one.refusal().isPresent())) {
      view.members().forEach(member -> faults.add(member.url() + " (" + member.state() + ")"));
    }
    return faults;
  }
}
