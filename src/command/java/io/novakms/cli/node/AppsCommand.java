package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.KeyUseText;
import io.novakms.cli.Output;
import io.novakms.metrics.EnvelopeCallers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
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
    JsonNode usage = node.call(AdminOperation.APP_USAGE, Output.object());
    if (usage.path("apps") instanceof ArrayNode apps) {
      String field = sort.name().toLowerCase(Locale.ROOT);
      List<JsonNode> sorted = new ArrayList<>();
      apps.forEach(sorted::add);
      sorted.sort(Comparator.<JsonNode>comparingLong(app -> app.path(field).asLong(0)).reversed());
      apps.removeAll().addAll(sorted);
    }
    output().result(usage, () -> print(usage));
    return ExitCode.OK;
  }

  private void print(JsonNode usage) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "APP",
            "STATUS",
            "VALUES",
            "BYTES",
            "QUOTA",
            "REQUESTS",
            "ERRORS",
            "REFUSALS",
            "LIMIT/MIN",
            "LIVE",
            "HISTORY",
            "MAX_HISTORY"));
    for (JsonNode app : usage.path("apps")) {
      rows.add(
          Stream.of(
                  "app_id",
                  "status",
                  "values",
                  "bytes",
                  "quota_bytes",
                  "requests",
                  "errors",
                  "refusals",
                  "rate_limit_per_minute",
                  "live_bytes",
                  "history_bytes",
                  "max_history_bytes")
              .map(field -> app.hasNonNull(field) ? app.get(field).asString("") : "-")
              .toList());
    }
    output().table(rows);
    if (usage.path("omitted").asLong(0) > 0) {
      output().line(usage.path("omitted") + " smaller apps are not shown.");
    }
    output()
        .line(
            "Each app may store "
                + usage.path("quota_bytes")
                + " bytes, unless it has an exception.");
    output().line("BYTES is LIVE plus HISTORY (deleted and expired keys). QUOTA limits LIVE.");
    long minutes = Duration.ofSeconds(usage.path("window_seconds").asLong(0)).toMinutes();
    output().line("Requests are those of the last " + minutes + " minutes.");
    List<String> withoutChannel =
        usage.path("apps_without_channel").valueStream().map(value -> value.asString("")).toList();
    if (!withoutChannel.isEmpty()) {
      output()
          .line(
              "Apps that called without a post-quantum channel in the last "
                  + EnvelopeCallers.WINDOW.toHours()
                  + " hours: "
                  + String.join(", ", withoutChannel)
                  + ".");
    }
    if (usage.has("key_use")) {
      printKeyUse(usage.get("key_use"));
    }
  }

  private void printKeyUse(JsonNode report) {
    List<List<String>> rows = new ArrayList<>(List.of(List.of("APP", "GENERATION", "LAST_USE")));
    for (JsonNode app : report.path("apps")) {
      for (JsonNode use : app.path("generations")) {
        rows.add(
            List.of(
                app.path("app_id").asString(""),
                use.path("generation").asString(""),
                KeyUseText.hour(use)));
      }
    }
    output().line("");
    output().table(rows);
    new KeyUseText(report).coverage().forEach(output()::line);
  }
}
