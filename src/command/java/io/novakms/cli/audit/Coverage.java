package io.novakms.cli.audit;

import io.novakms.tool.ToolException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects which events were seen, in any order and with duplicates, and groups them by node. */
final class Coverage {
  /** About 200 million events, or this many runs, in at most 150 MB. */
  private static final int MAX_PAGES = 200_000;

  private final Period period;
  private final Map<String, Run> runs = new HashMap<>();
  private final FormerRuns former;
  private long pages;
  private long events;
  private Instant oldest = Instant.MAX;

  Coverage(Period period) {
    this.period = period;
    this.former = new FormerRuns(period);
  }

  /**
   * Adds an event of {@code file}, and returns false if it is known to be a duplicate.
   *
   * @throws ToolException if the logs are too large to check
   */
  boolean add(Event event, String file) {
    Run run =
        event.run().isPresent()
            ? runs.computeIfAbsent(event.run().get(), _ -> new Run(period))
            : former.runOf(event, file);
    pages -= run.numbers().pageCount();
    boolean isNew = run.add(event);
    pages += run.numbers().pageCount();
    events += isNew ? 1 : 0;
    oldest = event.time().isBefore(oldest) ? event.time() : oldest;
    if (pages > MAX_PAGES) {
      throw new ToolException(
          "The logs have too many events or runs to check at once. Pass the files of fewer nodes"
              + " or days");
    }
    return isNew;
  }

  boolean contains(Event event) {
    return event
        .run()
        .map(runs::get)
        .filter(run -> run.numbers().contains(event.seq()))
        .isPresent();
  }

  void endFile() {
    former.endFile();
  }

  long events() {
    return events;
  }

  /** Returns the requested time. If it has no start, it starts at the oldest event. */
  Period claimedPeriod() {
    return period.hasStart() ? period : new Period(oldest, period.until());
  }

  boolean hasFormerEvents() {
    return !former.logs().isEmpty();
  }

  /** Returns the wallets of the nodes that have events. */
  Set<String> nodes() {
    return runs.values().stream().flatMap(run -> run.node().stream()).collect(Collectors.toSet());
  }

  /** Judges the events of each node. */
  List<NodeReport> reports(Witnesses witnesses) {
    Map<String, List<Run>> byNode = new TreeMap<>();
    runs.forEach(
        (id, run) -> {
          String name =
              run.node().map(node -> "Node " + node).orElse("Run " + id + " of an unknown node");
          byNode.computeIfAbsent(name, any -> new ArrayList<>()).add(run);
        });
    List<NodeReport> reports = new ArrayList<>();
    for (FormerRuns.Log log : former.logs()) {
      NodeReport report =
          new NodeReport("The node of " + log.file(), log.runs(), period, witnesses);
      reports.add(report.judgeGuessedRuns(!runs.isEmpty()));
    }
    Set<Run> continued =
        runs.values().stream()
            .flatMap(run -> run.previous().last().map(last -> runs.get(last.run())).stream())
            .collect(Collectors.toSet());
    byNode.forEach(
        (name, own) -> {
          own.sort(Comparator.comparing(Run::first));
          reports.add(new NodeReport(name, own, period, witnesses).judge(runs, continued));
        });
    return reports;
  }
}
