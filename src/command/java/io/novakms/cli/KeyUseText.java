package io.novakms.cli;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Puts a node's report on the use of keys into words. It says that something was not used only for
 * a time in which the report has every use.
 *
 * @param report has {@code since_ms}, {@code complete_since_ms} and {@code unknown}
 */
public record KeyUseText(JsonNode report) {
  private static final String LAST_USE = "last_used_hour_ms";
  private static final String COMPLETE_SINCE = "complete_since_ms";

  /** Returns whether the report has every use from some time until now. */
  public boolean isComplete() {
    return report.path(COMPLETE_SINCE).isIntegralNumber();
  }

  /** Returns whether the report has every use since the noting began. */
  public boolean hasNoGap() {
    return isComplete()
        && report.get(COMPLETE_SINCE).asLong(0) <= report.path("since_ms").asLong(0);
  }

  /** Returns the hour of a row's last use, for a table. */
  public static String hour(JsonNode row) {
    return row.hasNonNull(LAST_USE) ? time(row.get(LAST_USE)) : "none noted";
  }

  /** Returns a time in milliseconds as ISO 8601, to the second. */
  public static String time(JsonNode ms) {
    return Instant.ofEpochMilli(ms.asLong(0)).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Returns the sentences that say since when the use is known, and why any may be missing. */
  public List<String> coverage() {
    List<String> lines = new ArrayList<>();
    if (report.hasNonNull("since_ms")) {
      lines.add("Use has been noted since " + time(report.get("since_ms")) + ", to the hour.");
    }
    if (isComplete() && !hasNoGap()) {
      lines.add(
          ("Use before " + time(report.get(COMPLETE_SINCE)) + " may be missing, because a node")
              + " crashed, lost data or noted none.");
    }
    report
        .path("unknown")
        .forEach(reason -> lines.add("Use may be missing. " + reason.asString("")));
    return lines;
  }

  /** Returns one sentence for each of an app's {@code generations} that is below {@code limit}. */
  public List<String> generationsBelow(int limit) {
    return report
        .path("generations")
        .valueStream()
        .filter(row -> row.path("generation").asInt(0) < limit)
        .map(row -> "Generation " + row.path("generation").asInt(0) + ": " + lastUse(row) + ".")
        .toList();
  }

  private String lastUse(JsonNode row) {
    boolean wasUsed = row.hasNonNull(LAST_USE);
    String noted = wasUsed ? "; last noted in the hour from " + hour(row) : "";
    if (!isComplete()) {
      return "unknown" + noted;
    }
    long endOfHour = row.path(LAST_USE).asLong(0) + Duration.ofHours(1).toMillis();
    return wasUsed && endOfHour > report.get(COMPLETE_SINCE).asLong(0)
        ? "last used in the hour from " + hour(row)
        : "no use since " + time(report.get(COMPLETE_SINCE)) + noted;
  }
}
