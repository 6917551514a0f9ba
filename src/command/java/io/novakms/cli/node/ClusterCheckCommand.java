package io.novakms.cli.node;

import static io.novakms.tool.Checks.require;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import io.novakms.cli.WalletOptions;
import io.novakms.crypto.LenientJson;
import io.novakms.crypto.WalletKey;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.safety.Inspection;
import io.novakms.tool.ClusterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms cluster check}. */
@Command(
    name = "check",
    description = {
      "Check that the cluster is safe for production: each member's settings and machine, the chain's blocks, the contracts' owners, and the backups. Lists what it can't check.",
      "Needs a wallet in every member's KMS_OPERATORS. Exits with 1 if a finding is not waived."
    },
    footer = {
      "  nova-kms cluster check --settings cluster.env --key operator.json",
      "  nova-kms cluster check --key operator.json --waive private_peers,few_providers"
    })
final class ClusterCheckCommand extends Subcommand {
  private static final List<String> FOR_A_PERSON =
      List.of(
          "That the machines and the chain's providers are independent, and NTP keeps the clocks.",
          "The firewall, the reverse proxies, and who can reach /console/ and the metrics.",
          "The passwords of JMX and the server's console, and that all operators are current.",
          "Other JVM options, the server's own files, and the settings that are secret or local.",
          "Copies of journals and backups that are not directly in KMS_DATA_DIR.",
          "That the audit log, the backups and the custody file are kept on other machines.",
          "That the custodians have rehearsed, and the secret was rotated after each departure.");

  @Mixin private ClusterOptions cluster;
  @Mixin private WalletOptions wallet;

  @Option(
      names = "--waive",
      paramLabel = "CODE",
      description = "Accept the findings with this code. Repeat it, or separate codes by commas.")
  private List<String> waivers = List.of();

  @Option(
      names = "--max-backup-age",
      paramLabel = "HOURS",
      defaultValue = "26",
      description = "The maximum age of the newest complete backup. Default: ${DEFAULT-VALUE}.")
  private int maxBackupHours;

  @Override
  protected ExitCode run() {
    require(maxBackupHours >= 1, "--max-backup-age must be at least 1 hour");
    ClusterSettings settings = cluster.settings();
    WalletKey operator = wallet.load();
    try (ClusterNodes nodes = new ClusterNodes(cluster);
        JsonRpc provider = cluster.provider()) {
      ClusterCheck status = ClusterCheck.of(nodes);
      List<NodeAddress> addresses = nodes.addresses();
      Optional<Path> authorities = cluster.authorities();
      List<MemberSafety> members =
          ClusterView.askAll(
              status.view().members(),
              member -> MemberSafety.ask(member, addresses, operator, authorities));

      Inspection found = new Inspection();
      ClusterRules rules = new ClusterRules(members, found);
      rules.checkRecords(addresses);
      rules.checkConnections(status);
      rules.checkReports(Duration.ofHours(maxBackupHours));
      new OwnerRules(cluster.contractsAt(new PatientRpc(provider)), found).check(settings);
      boolean isDevelopmentChain =
          new BlockRules(members, found).check(new PatientRpc(provider), this::progress);
      new UpgradeRules(members, found).check(!isDevelopmentChain);
      FOR_A_PERSON.forEach(found::skip);
      return report(status, members, found);
    }
  }

  private ExitCode report(ClusterCheck status, List<MemberSafety> members, Inspection found) {
    FindingsReport findings = new FindingsReport(status);
    found.findings().forEach(findings::add);
    members.forEach(member -> findings.addAll(member.report().path("findings"), member.url()));
    ArrayNode waived = waive(findings);
    ArrayNode open = findings.json();

    ObjectNode json =
        Output.object()
            .put("passed", open.isEmpty())
            .put("members", members.size())
            .put("members_checked", members.stream().filter(MemberSafety::isChecked).count())
            .put("secret_access", SecretAccessUnion.of(status.view().members()));
    json.set("findings", open);
    json.set("waived", waived);
    json.set("not_checked", unchecked(members, found));
    output().result(json, () -> print(json, findings));
    return ExitCode.okIf(open.isEmpty());
  }

  /** An unknown code is not an error, because newer nodes may have more codes than this command. */
  private ArrayNode waive(FindingsReport findings) {
    Set<String> codes =
        waivers.stream()
            .flatMap(typed -> Stream.of(typed.split("[,\\s]+")))
            .map(code -> code.toLowerCase(Locale.ROOT).replace('-', '_'))
            .filter(code -> !code.isEmpty())
            .collect(Collectors.toCollection(TreeSet::new));
    ArrayNode waived = findings.waive(codes);
    LenientJson.texts(waived, "code").forEach(codes::remove);
    codes.forEach(code -> progress("Warning: --waive " + code + " matches no finding."));
    return waived;
  }

  private static ArrayNode unchecked(List<MemberSafety> members, Inspection found) {
    ArrayNode all = Output.object().arrayNode();
    Map<String, ArrayNode> nodesByItem = new HashMap<>();
    Function<String, ArrayNode> append =
        item -> all.addObject().put("item", item).putArray("nodes");
    found.unchecked().forEach(item -> nodesByItem.computeIfAbsent(item, append));
    for (MemberSafety member : members) {
      for (JsonNode item : member.report().path("not_checked")) {
        nodesByItem.computeIfAbsent(item.asString(""), append).add(member.url());
      }
    }
    return all;
  }

  private void print(JsonNode json, FindingsReport findings) {
    Output out = output();
    out.line(
        "Checked " + json.path("members_checked") + " of " + json.path("members") + " members.");
    out.line("Who can obtain the master secret: " + json.path("secret_access").asString("") + ".");
    findings.print(out);
    printList("Waived:", json.path("waived"), "summary");
    printList(
        "Not checked (see docs/guide/deploy.md#checklist-for-operators):",
        json.path("not_checked"),
        "item");
    Set<String> open = new LinkedHashSet<>(LenientJson.texts(json.path("findings"), "code"));
    out.line("");
    out.line(
        open.isEmpty()
            ? "The check passed."
            : "The check failed. Fix these, or accept them with --waive: "
                + String.join(", ", open));
  }

  private void printList(String heading, JsonNode entries, String field) {
    if (!entries.isEmpty()) {
      output().line("");
      output().line(heading);
    }
    for (JsonNode entry : entries) {
      String nodes = Json.joined(entry.path("nodes"));
      output()
          .line("  - " + entry.path(field).asString("") + (nodes.isEmpty() ? "" : " At: " + nodes));
    }
  }
}
