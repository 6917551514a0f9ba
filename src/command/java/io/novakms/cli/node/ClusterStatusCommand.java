package io.novakms.cli.node;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import io.novakms.cli.Wait;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.ServiceVerdict;
import io.novakms.registry.rpc.ChainException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms cluster status}. */
@Command(
    name = "status",
    description =
        "Show what apps get from every member, what needs attention, and the records to remove."
            + " Succeeds if all members serve and reach each other, a majority has caught up, reads"
            + " and writes work at one or more, and they and this command can read the chain.",
    footer = {
      "  nova-kms cluster status --settings cluster.env",
      "  nova-kms cluster status --settings cluster.env --wait"
    })
final class ClusterStatusCommand extends Subcommand {
  private static final List<String> COLUMNS =
      List.of("wallet", "url", "state", "version", "generation", "values", "caught_up", "trust");

  @Mixin private ClusterOptions cluster;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      arity = "0..1",
      fallbackValue = Wait.DEFAULT_SECONDS,
      description =
          "Wait until the check succeeds, and every member has caught up and knows the present"
              + " members. Fail after SECONDS, by default ${FALLBACK-VALUE}.")
  private Integer waitSeconds;

  @Override
  protected ExitCode run() {
    Wait wait = new Wait(waitSeconds == null ? 0 : waitSeconds, output());
    ClusterCheck check;
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      check = lastCheck(nodes, wait);
    }
    FindingsReport findings = new FindingsReport(check);
    ObjectNode json = json(check).set("findings", findings.json());
    output().result(json, () -> print(json, check, findings));
    return ExitCode.okIf(waitSeconds == null ? check.isHealthy() : check.obstacles().isEmpty());
  }

  private static ClusterCheck lastCheck(ClusterNodes nodes, Wait wait) {
    while (true) {
      try {
        ClusterCheck check = ClusterCheck.of(nodes);
        List<String> obstacles = check.obstacles();
        if (obstacles.isEmpty() || !wait.pause(String.join("; ", obstacles))) {
          return check;
        }
      } catch (ChainException e) {
        if (!wait.pause(e.getMessage())) {
          return ClusterCheck.of(nodes.lastKnown(e, ChronoUnit.FOREVER.getDuration()), nodes);
        }
      }
    }
  }

  private static ObjectNode json(ClusterCheck check) {
    ClusterView view = check.view();
    Optional<Instant> staleSince = check.staleSince();
    long serving = view.members().stream().filter(MemberReport::serves).count();
    ObjectNode json = Output.object().put("serving", serving);
    json.put("majority", staleSince.isEmpty() ? view.majority() : null);
    json.put("members_as_of", staleSince.map(Instant::toString).orElse(null));
    json.put(
        "secret_access", staleSince.isEmpty() ? SecretAccessUnion.of(view.members()) : "unknown");
    ArrayNode members = json.putArray("members");
    view.members().forEach(member -> members.add(json(member)));
    json.set("round_trips", new RoundTrips(view.members()).json());
    ArrayNode links = json.putArray("broken_links");
    for (BrokenLinks.Link link : shownLinks(check)) {
      links.addObject().put("from", link.from().url()).put("to", link.to().url());
    }
    ArrayNode remove = json.putArray("records_to_remove");
    recordsToRemove(check)
        .forEach(
            (wallet, why) -> remove.addObject().put("wallet", wallet.address()).put("why", why));
    return json;
  }

  private static ObjectNode json(MemberReport member) {

    ObjectNode json = member.json().put("problem", member.trouble().orElse(null));
    json.set("verdict", member.verdict().map(ServiceVerdict::json).orElse(null));
    json.put("consent_command", member.consentCommand().orElse(null));
    json.put("grace_left_ms", member.graceLeft().map(Duration::toMillis).orElse(null));
    json.put("grace_cause", member.graceCause().orElse(null));
    json.set("version", member.at("/node").get("version"));
    json.set("trust", member.at("/node/attestation").get("trust"));
    json.put("generation", RotationView.generationOf(member).orElse(null));
    json.set("rotation", RotationView.rotationOf(member));
    json.set("values", member.at("/data_store").get("total_keys"));
    return json.set("caught_up", member.at("/node").get("vouches"));
  }

  private static Map<Wallet, String> recordsToRemove(ClusterCheck check) {
    return check.staleSince().isEmpty() ? check.view().recordsToRemove() : Map.of();
  }

  /** A former record is to be removed, and says nothing about the network. */
  private static List<BrokenLinks.Link> shownLinks(ClusterCheck check) {
    return check.broken().stream().filter(link -> !link.to().isReplaced()).toList();
  }

  private void print(JsonNode json, ClusterCheck check, FindingsReport findings) {
    Output out = output();
    ClusterView view = check.view();
    if (KubernetesNames.hideAll(view.members())) {
      KubernetesNames.explain(view.members(), out);
      return;
    }
    JsonNode members = json.path("members");
    List<List<String>> rows = new ArrayList<>();
    rows.add(COLUMNS.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList());
    members.forEach(
        member -> rows.add(COLUMNS.stream().map(name -> member.path(name).asString("?")).toList()));
    out.table(rows);
    out.line("");
    new RoundTrips(view.members()).print(out);
    String rule =
        view.concern() == WriteConcern.MAJORITY
            ? "A write needs " + json.path("majority")
            : "The write concern is '" + view.concern().word() + "'";
    String needed =
        check.staleSince().isPresent()
            ? " last known members serve. The present members are unknown."
            : " members serve. " + rule + ".";
    out.line(json.path("serving") + " of " + members.size() + needed);
    if (view.members().stream().anyMatch(member -> member.graceLeft().isPresent())) {
      out.line("Nodes in grace can't read the chain and refuse writes. Do not restart them.");
    }
    VerdictLines.of(view.members()).forEach(out::line);
    out.line("Who can obtain the master secret: " + json.path("secret_access").asString("") + ".");
    for (MemberReport member : view.members()) {
      if (member.findings().isMissingNode()) {
        member.trouble().ifPresent(trouble -> out.line(member.url() + ": " + trouble));
      }
    }
    printSteps(check, out);
    findings.print(out);
  }

  /** Prints the faults and changes that need an operator. */
  private static void printSteps(ClusterCheck check, Output out) {
    List<MemberReport> members = check.view().members();
    shownLinks(check).forEach(link -> out.line(link.describe() + "."));
    if (!shownLinks(check).isEmpty()) {
      out.line(
          "If both nodes run, check the network, the second one's certificate and the first"
              + " one's KMS_CA_FILE.");
    }
    for (MemberReport member : members) {
      if (member.consentCommand().isPresent()) {
        out.line(
            member.url()
                + " has an unread journal from before a rotation. If it stays closed although"
                + " all members run, and you trust its disk, end the wait with:");
        out.line("  " + member.consentCommand().get());
      }
    }
    if (members.stream().anyMatch(RotationView::isPrepared)) {
      out.line("A rotation is prepared. See 'nova-kms rotate status'.");
    }
    Map<Wallet, String> records = recordsToRemove(check);
    long running = members.stream().filter(MemberReport::isRunning).count();
    if (running < check.view().majority() && !records.isEmpty()) {
      out.line(
          "No majority runs, so removing records loses the values that only their nodes hold."
              + " First read 'Most nodes are lost' in docs/guide/recover.md.");
    }
    records.forEach(
        (wallet, why) -> {
          out.line("Record " + wallet + " counts in every majority, but " + why + ":");
          out.line("  nova-kms registry remove " + wallet);
        });
  }
}
