package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms node status}. */
@Command(
    name = "status",
    description = "Show the node's state. Succeeds if it serves. --json shows every attribute.",
    footer = {
      "  nova-kms node status --dir node-1",
      "  nova-kms node status --jmx localhost:8686 --user admin",
      "  nova-kms node status --node https://kms-1.example.org --key operator.json"
    })
final class StatusCommand extends NodeSubcommand {
  private static final Pattern FIELD = Pattern.compile("\\{([a-z_/]+)}");

  /** The label and the text of each line. A name in braces stands for that field. */
  private static final List<List<String>> LINES =
      List.of(
          List.of("since", "{since}"),
          List.of("wallet", "{wallet}"),
          List.of("url", "{url}"),
          List.of("version", "{version}"),
          List.of("secret", "{secret_state}"),
          List.of("generation", "{generation}"),
          List.of("chain", "block {chain_block}, read {chain_read_age_seconds} s ago"),
          List.of("store", "{store/keys} values of {store/namespaces} apps, {store/bytes} bytes"),
          List.of("caught up", "{vouching}"),
          List.of("journal", "{journal/state}"));

  @Override
  ExitCode run(NodeAccess node) {
    JsonNode status = node.call(AdminOperation.STATUS);
    output().result(status, () -> output().table(rows(status)));
    return ExitCode.okIf(status.path("serving").asBoolean(false));
  }

  private static String gate(JsonNode status) {
    JsonNode left = status.path("grace_left_seconds");
    if (!status.path("serving").asBoolean(false)) {
      String outage = left.isNumber() ? "; it can't read the chain, so do not restart it" : "";
      return fill("closed: {reason} ({reason_detail})", status) + outage;
    }
    return left.isNumber()
        ? "open in the grace period, "
            + Duration.ofSeconds(left.asLong(0)).toMinutes()
            + " min left: the node can't read the chain, and refuses writes"
        : "open";
  }

  /** Returns the label and the text of each line. */
  static List<List<String>> rows(JsonNode status) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("gate", gate(status)));
    if (status.hasNonNull("grace_cause")) {
      rows.add(List.of("cause", fill("{grace_cause}", status)));
    }
    LINES.forEach(line -> rows.add(List.of(line.get(0), fill(line.get(1), status))));
    if (status.path("journal").hasNonNull("problem")) {
      rows.add(List.of("", fill("{journal/problem}", status)));
    }
    if (List.of("rewriting", "unread").contains(status.at("/journal/rewrite").asString(""))) {
      rows.add(List.of("older journal", fill("{journal/rewrite}", status)));
    }
    if (status.hasNonNull("rotation")) {
      String text = "{state} since {since}: generation {generation}, hash {hash}";
      rows.add(List.of("rotation", fill(text, status.path("rotation"))));
    }
    if (!status.path("awaited_members").isEmpty()) {
      rows.add(List.of("waits for", Json.joined(status.path("awaited_members"))));
    }
    for (JsonNode peer : status.path("peers")) {
      String failure = peer.hasNonNull("failure") ? ", {failure}" : "";
      String push = peer.hasNonNull("last_success") ? "last push {last_success}" : "no push yet";
      String text = "{wallet} {url}: {connection}, lag {lag}" + failure + ", " + push;
      rows.add(List.of("peer", fill(text, peer)));
    }
    Json.texts(status.path("rejected_instances")).forEach(one -> rows.add(List.of("ignored", one)));
    rows.addAll(settingRows(status.path("settings")));
    return rows;
  }

  private static List<List<String>> settingRows(JsonNode settings) {
    return Stream.of(
            Map.entry("the former ones are kept", settings.path("problem").asString("")),
            Map.entry("these need a restart", Json.joined(settings.path("pending_restart"))),
            Map.entry("node.env is overridden for", Json.joined(settings.path("overridden"))),
            Map.entry("these have no effect as written", Json.joined(settings.path("ignored"))))
        .filter(row -> !row.getValue().isEmpty())
        .map(row -> List.of("settings", row.getKey() + ": " + row.getValue()))
        .toList();
  }

  /** A field that is null, or that the node's release lacks, is shown as unknown. */
  private static String fill(String template, JsonNode json) {
    return FIELD
        .matcher(template)
        .replaceAll(
            field -> Matcher.quoteReplacement(json.at("/" + field.group(1)).asString("unknown")));
  }
}
