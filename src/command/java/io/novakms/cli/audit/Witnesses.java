package io.novakms.cli.audit;

import java.util.List;
import java.util.Set;

/**
 * What is known about the nodes apart from their logs.
 *
 * @param members the wallets whose logs must reach the present; empty without {@code --all-members}
 * @param former the other wallets that may have been members in the requested time
 */
record Witnesses(Set<String> members, Set<String> former, List<LatestEvent> latest) {

  List<LatestEvent> about(String node) {
    return latest.stream().filter(event -> event.node().equals(node)).toList();
  }
}
