package io.novakms.cli.audit;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.CommandPart;
import io.novakms.cli.node.MemberStatuses;
import io.novakms.model.Plural;
import io.novakms.model.Wallet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.tool.ToolException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Compares the logs with the cluster's members, if the cluster is known. */
final class MemberCheck extends CommandPart {
  @Option(
      names = "--all-members",
      description =
          "Ask every member in the registry for its latest event, and exit with 1 unless the logs reach"
              + " that event or --until. Members that were removed in or after the requested time count too.")
  private boolean isRequired;

  private final Map<Wallet, String> urls = new LinkedHashMap<>();
  private Map<Wallet, JsonNode> statuses = Map.of();
  private final Map<String, String> formerUrls = new TreeMap<>();

  /** Reads the members. Without {@code --all-members}, a failure is only a remark. */
  void readMembers(ClusterOptions cluster) {
    if (!isRequired && cluster.file().isEmpty() && shell().variable("KMS_APP_ID").isEmpty()) {
      return;
    }
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      ChainSnapshot registry = nodes.read();
      registry.members().forEach(one -> urls.put(one.instance().wallet(), one.instance().url()));
      registry
          .unknown()
          .forEach((wallet, _) -> urls.putIfAbsent(wallet, "whose record can't be read"));
      if (isRequired) {
        statuses = MemberStatuses.ask(registry, nodes, this::progress);
      }
    } catch (ChainException | ToolException e) {
      if (isRequired) {
        throw e;
      }
      progress("The members are unknown, so a node may be missing: " + e.getMessage());
    }
    if (isRequired && urls.isEmpty()) {
      throw new ToolException("The registry lists no member. Check KMS_APP_ID and its address");
    }
  }

  /** With {@code --all-members}, reads who else was a member in the time of {@code coverage}. */
  void readFormerMembers(ClusterOptions cluster, Coverage coverage) {
    if (!isRequired) {
      return;
    }
    try (JsonRpc provider = cluster.provider()) {
      PatientRpc rpc = new PatientRpc(provider);
      new FormerInstances(rpc, cluster.settings().appRegistry(), cluster.contractsAt(rpc))
          .in(coverage.claimedPeriod(), cluster.settings().app(), urls.keySet(), this::progress)
          .forEach(instance -> formerUrls.put(instance.wallet().address(), instance.url()));
    }
  }

  Witnesses witnesses(List<LatestEvent> noted) {
    List<LatestEvent> latest = new ArrayList<>();
    statuses.forEach(
        (member, status) -> LatestEvent.ofStatus(member, status).ifPresent(latest::add));
    latest.addAll(noted);
    Set<String> wallets = urls.keySet().stream().map(Wallet::address).collect(Collectors.toSet());
    return new Witnesses(isRequired ? wallets : Set.of(), formerUrls.keySet(), latest);
  }

  void report(Coverage coverage, Consumer<String> problem) {
    String unless = coverage.hasFormerEvents() ? ", unless its events are those without 'run'" : "";
    String missing = "Node %s: the logs have nothing of this %s, %s" + unless;
    for (String member : formerUrls.keySet()) {
      if (!coverage.nodes().contains(member)) {
        problem.accept(
            missing.formatted(member, "former member", formerUrls.get(member))
                + ". Add its log, or pass a --since after its removal");
      }
    }
    Consumer<String> ofMember = isRequired ? problem : this::progress;
    for (Wallet member : urls.keySet()) {
      if (!coverage.nodes().contains(member.address())) {
        ofMember.accept(missing.formatted(member, "member", urls.get(member)));
      }
      // Lost lines leave gaps, which are judged by their time. This only names the cause.
      JsonNode status = statuses.getOrDefault(member, MissingNode.getInstance());
      long lost = status.at("/log/audit/lost_lines").asLong(0);
      if (lost > 0) {
        progress(
            "Node " + member + " reports " + Plural.of(lost, "lost line") + " since its start");
      }
    }
  }
}
