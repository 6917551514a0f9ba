package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.KeyUseText;
import io.novakms.metrics.EnvelopeCallers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** {@code nova-kms node apps}. */
@Command(
    name = "apps",
    description = {
      "List each app's status, storage, recent requests and limits at this node, and its last use of each generation at any node.",
      "BYTES is LIVE plus HISTORY. Only LIVE counts against QUOTA. HISTORY is mostly deleted and"
          + " expired keys, and may grow to MAX_HISTORY, which depends on KMS_MAX_HISTORY_BYTES and"
          + " on the other apps.",
      "REQUESTS counts a batch as the rate limits do. ERRORS are responses with a status of 500 or"
          + " above, including batches with such an operation. REFUSALS are those from 400 to 499,"
          + " except 404. A wallet that the registry refuses counts for no app."
    },
    footer = {
      "  nova-kms node apps --dir node-1",
      "  nova-kms node apps --sort requests --dir node-1"
    })
final class AppsCommand extends NodeSubcommand {
  /** The heading and the field of each column. */
  private static final List<Map.Entry<String, String>> COLUMNS =
      List.of(
          Map.entry("APP", "app_id"),
          Map.entry("STATUS", "status"),
          Map.entry("VALUES", "values"),
          Map.entry("BYTES", "bytes"),
          Map.entry("QUOTA", "quota_bytes"),
          Map.entry("REQUESTS", "requests"),
          Map.entry("ERRORS", "errors"),
          Map.entry("REFUSALS", "refusals"),
          Map.entry("LIMIT/MIN", "rate_limit_per_minute"),
          Map.entry("LIVE", "live_bytes"),
          Map.entry("HISTORY", "history_bytes"),
          Map.entry("MAX_HISTORY", "max_history_bytes"));

  private enum Column {
    BYTES,
    REQUESTS,
    ERRORS,
    REFUSALS
  }

  @Option(
      names = "--sort",
      paramLabel = "COLUMN",
      description = "bytes, requests, errors or refusals, highest first. Default: bytes.")
  private Column sort = Column.BYTES;

  @Override
  ExitCode run(NodeAccess node) {
    JsonNode usage = node.call(AdminOperation.APP_USAGE);
    if (usage.path("apps") instanceof ArrayNode apps) {
      String field = sort.name().toLowerCase(Locale.ROOT);
      Comparator<JsonNode> order = Comparator.comparingLong(app -> app.path(field).asLong(0));
      List<JsonNode> sorted = apps.valueStream().sorted(order.reversed()).toList();
      apps.removeAll().addAll(sorted);
    }
    output().result(usage, () -> print(usage));
    return ExitCode.OK;
  }

  private void print(JsonNode usage) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(COLUMNS.stream().map(Map.Entry::getKey).toList());
    for (JsonNode app : usage.path("apps")) {
      rows.add(
          COLUMNS.stream()
              .map(Map.Entry::getValue)
              .map(field -> app.hasNonNull(field) ? app.get(field).asString("") : "-")
              .toList());
    }
    output().table(rows);
    if (usage.path("omitted").asLong(0) > 0) {
      output().line(usage.path("omitted") + " smaller apps are not shown.");
    }
    JsonNode quota = usage.path("quota_bytes");
    output().line("Each app may store " + quota + " bytes, unless it has an exception.");
    output().line("BYTES is LIVE plus HISTORY (deleted and expired keys). QUOTA limits LIVE.");
    long minutes = Duration.ofSeconds(usage.path("window_seconds").asLong(0)).toMinutes();
    output().line("Requests are those of the last " + minutes + " minutes.");
    String withoutChannel = Json.joined(usage.path("apps_without_channel"));
    if (!withoutChannel.isEmpty()) {
      String text = "Apps that called without a post-quantum channel in the last %s hours: %s.";
      output().line(text.formatted(EnvelopeCallers.WINDOW.toHours(), withoutChannel));
    }
    if (usage.has("key_use")) {
      printKeyUse(usage.get("key_use"));
    }
  }

  private void printKeyUse(JsonNode report) {
    List<List<String>> rows = new ArrayList<>(List.of(List.of("APP", "GENERATION", "LAST_USE")));
    for (JsonNode app : report.path("apps")) {
      for (JsonNode use : app.path("generations")) {
        String id = app.path("app_id").asString("");
        rows.add(List.of(id, use.path("generation").asString(""), KeyUseText.hour(use)));
      }
    }
    output().line("");
    output().table(rows);
    new KeyUseText(report).coverage().forEach(output()::line);
  }
}
