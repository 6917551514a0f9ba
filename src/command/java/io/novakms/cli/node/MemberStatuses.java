package io.novakms.cli.node;

import io.novakms.cli.ClusterNodes;
import io.novakms.model.Wallet;
import io.novakms.registry.ChainSnapshot;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** Gives other commands the members' responses to {@code GET /status}. */
public final class MemberStatuses {
  private MemberStatuses() {}

  /**
   * Asks all members at once, and returns the statuses of those that answer with their own wallet.
   *
   * @param remark receives the reason for each other member
   */
  public static Map<Wallet, JsonNode> ask(
      ChainSnapshot registry, ClusterNodes nodes, Consumer<String> remark) {
    Map<Wallet, JsonNode> statuses = new HashMap<>();
    for (MemberReport member : ClusterView.of(registry, nodes).members()) {
      if (member.isRunning()) {
        statuses.put(member.wallet(), member.status());
      } else {
        remark.accept(
            "Node "
                + member.wallet()
                + " gave no status: "
                + member.trouble().orElse(member.state()));
      }
    }
    return statuses;
  }
}
