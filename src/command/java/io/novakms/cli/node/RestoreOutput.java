package io.novakms.cli.node;

import io.novakms.cli.Json;
import io.novakms.cli.Output;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Prints the results of {@code nova-kms node restore} as text. */
record RestoreOutput(Output output) {
  private static final String LEDGERS = "0";

  /** Prints the result of a dry run. */
  void checked(JsonNode report) {
    output.line("The backup opens completely, and holds " + report.path("records") + " records.");
    if (report.hasNonNull("made_at")) {
      output.line("It was made at " + report.path("made_at").asString("") + ".");
    } else if (report.hasNonNull("newest_record_at")) {
      output.line(
          "It does not say when it was made. Its newest record is from "
              + report.path("newest_record_at").asString("")
              + ".");
    }
    apps(report, "would change");
    output.line("Nothing was changed.");
  }

  /** Prints the totals of a merge, and whether the other members have the records. */
  void merged(JsonNode report) {
    String text = "Restored %s records, %s new, %s lost to newer ones.";
    output.line(
        text.formatted(report.path("records"), report.path("changed"), report.path("superseded")));
    apps(report, "changed");
    // The final push's counts are left out, because most records are replicated during the merge.
    JsonNode delivery = report.path("delivery");
    output.line("Replication: " + delivery.path("summary").asString("") + ".");
    Json.texts(delivery.path("lacking")).forEach(member -> output.line("  missing  " + member));
  }

  /** Prints the result of copying one app's values. */
  void copied(JsonNode result, boolean isDryRun) {
    if (result.path("values").asLong(0) == 0) {
      output.line(
          "The backup has no such value of app "
              + result.path("app_id").asString("")
              + ". Check --app and --prefix, or use an earlier backup.");
      return;
    }
    output.line(
        (isDryRun ? "Would copy " : "Copied ")
            + (result.path("copied") + " of " + result.path("values") + " values of app ")
            + (result.path("app_id").asString("") + " to " + result.path("target").asString(""))
            + ", for a week. The app can copy back those that it wants.");
    count(result, "present", "were there already.");
    count(result, "conflicting", "were skipped, because other values are there. Use another --as.");
    count(
        result,
        "erased",
        "were left out, because the app has erased these keys since. To make one readable again, name it with --prefix.");
    count(result, "too_long", "were skipped, because their keys would exceed 2,048 bytes.");
    count(result, "remaining", "are not copied yet. Run the command again.");
  }

  private void count(JsonNode result, String field, String sentence) {
    if (result.path(field).asLong(0) > 0) {
      output.line(result.path(field) + " " + sentence);
    }
  }

  private void apps(JsonNode report, String changed) {
    List<List<String>> rows = new ArrayList<>();
    boolean hasLostValues = false;
    for (JsonNode app : report.path("apps")) {
      String id = app.path("app_id").asString("");
      rows.add(
          List.of(
              id.equals(LEDGERS) ? "cluster's own" : id,
              app.path("records").asString(""),
              app.path("changed").asString(""),
              app.path("superseded").asString("")));
      hasLostValues |= !id.equals(LEDGERS) && app.path("superseded").asLong(0) > 0;
    }
    if (!rows.isEmpty()) {
      rows.add(0, List.of("app", "records", changed, "newer in the cluster"));
      output.table(rows);
    }
    if (hasLostValues) {
      output.line(
          "A restore never replaces a newer value or deletion. To give an app its earlier values,"
              + " add --app ID --as NAME.");
    }
  }
}
