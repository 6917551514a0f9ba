package io.novakms.cli.keys;

import io.novakms.caller.CallException;
import io.novakms.cli.Output;
import io.novakms.policy.Budget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Prints how much of its budgets a key has used. */
final class KeyUsage {
  private KeyUsage() {}

  /**
   * Prints one row for each budget. Reading them needs a majority of the members and the address
   * does not, so a failure is only a warning.
   *
   * @param fetch returns the response to a request with {@code usage}
   */
  static void print(Output output, List<Budget> budgets, Supplier<JsonNode> fetch) {
    if (budgets.isEmpty()) {
      return;
    }
    JsonNode reported;
    try {
      reported = fetch.get().path("budgets");
    } catch (CallException e) {
      output.progress("Warning: the usage of the budgets is unknown: " + e.getMessage());
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("budget", "used", "remaining", "maximum"));
    for (Budget budget : budgets) {
      String used = amount(reported.path(budget.name()).path("used"));
      String remaining = amount(reported.path(budget.name()).path("remaining"));
      rows.add(List.of(budget.name(), used, remaining, budget.max().toString()));
    }
    output.line("");
    output.table(rows);
  }

  private static String amount(JsonNode json) {
    return json.asString("").matches("[0-9]+") ? json.asString("") : "unknown";
  }
}
