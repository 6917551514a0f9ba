package io.novakms.cli.keys;

import static io.novakms.tool.Checks.require;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The options that limit how much of its token a key spends in total. */
final class BudgetOptions {
  @Option(
      names = "--per-day",
      paramLabel = "TOKENS",
      description = "The most of --token that it spends within 24 hours, such as 20 or 0.5.")
  private String perDay;

  @Option(
      names = "--per-week",
      paramLabel = "TOKENS",
      description =
          "The most of --token that it spends within 7 days. Pass this, --per-day or both.")
  private String perWeek;

  private record Limit(String option, String budget, BigInteger max, Duration window) {}

  /** Adds the budgets {@code daily} and {@code weekly}, as far as they were given. */
  void addTo(PolicyDraft draft, int decimals) {
    limits(decimals).forEach(limit -> draft.budget(limit.budget(), limit.max(), limit.window()));
  }

  /**
   * Returns the constraint on an amount that is charged to these budgets.
   *
   * @param tokens the value of {@code option}, which limits one request; null if it was not given
   */
  ObjectNode charged(String option, String tokens, int decimals) {
    List<Limit> limits = limits(decimals);
    Limit lowest = limits.get(0);
    BigInteger max = tokens == null ? lowest.max() : Recipe.units(option, tokens, decimals);
    require(max.compareTo(lowest.max()) <= 0, option + " must not exceed " + lowest.option());
    return PolicyDraft.charged(max, limits.stream().map(Limit::budget).toArray(String[]::new));
  }

  /** Returns at least one limit, the lowest first. */
  private List<Limit> limits(int decimals) {
    List<Limit> limits = new ArrayList<>();
    if (perDay != null) {
      BigInteger max = Recipe.units("--per-day", perDay, decimals);
      limits.add(new Limit("--per-day", "daily", max, Duration.ofDays(1)));
    }
    if (perWeek != null) {
      BigInteger max = Recipe.units("--per-week", perWeek, decimals);
      require(
          limits.stream().allMatch(daily -> daily.max().compareTo(max) <= 0),
          "--per-day must not exceed --per-week");
      limits.add(new Limit("--per-week", "weekly", max, Duration.ofDays(7)));
    }
    require(!limits.isEmpty(), "a budget is required. Pass --per-day, --per-week or both");
    return limits;
  }
}
