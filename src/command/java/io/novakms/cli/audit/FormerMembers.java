package io.novakms.cli.audit;

import io.novakms.cli.ClusterOptions;
import io.novakms.model.Wallet;
import io.novakms.registry.Instance;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.tool.ClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds the wallets that were members in the requested time, and have been removed since. */
final class FormerMembers {
  private FormerMembers() {}

  /**
   * Returns the URL of each such wallet. If the chain does not tell when wallets were removed, all
   * of them count, and {@code remark} is told why.
   *
   * @param period the requested time, with a start
   */
  static Map<String, String> in(
      Period period, Set<Wallet> present, ClusterOptions cluster, Consumer<String> remark) {
    ClusterSettings settings = cluster.settings();
    try (JsonRpc provider = cluster.provider()) {
      FormerInstances history =
          new FormerInstances(
              new PatientRpc(provider), settings.appRegistry(), settings.kmsRegistry());
      List<Instance> former =
          history.of(settings.app(), present).stream()
              .filter(instance -> instance.registeredAt().isBefore(period.until()))
              .toList();
      try {
        return urls(history.activeSince(period.since(), former));
      } catch (ChainException e) {
        remark.accept(
            "Every former member counts, because the times of their removals are unknown: "
                + e.getMessage()
                + ". See docs/reference/audit.md#former-members");
        return urls(former);
      }
    }
  }

  private static Map<String, String> urls(List<Instance> instances) {
    Map<String, String> urls = new TreeMap<>();
    instances.forEach(instance -> urls.put(instance.wallet().address(), instance.url()));
    return urls;
  }
}
