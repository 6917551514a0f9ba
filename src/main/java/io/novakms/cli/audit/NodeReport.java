package io.novakms.cli.audit;

import io.novakms.audit.AuditOutput.Position;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Judges whether one node's events are complete, and says so in one line. */
final class NodeReport {
  private static final int MAX_SHOWN = 3;

  private final String name;
  private final List<Run> runs;
  private final Period period;
  private final List<String> shownGaps = new ArrayList<>();
  private final List<String> remarks = new ArrayList<>();
  private long gaps;
  private long gapsOutsidePeriod;

  private NodeReport(String name, List<Run> runs, Map<String, Run> byId, Period period) {
    this.name = name;
    this.runs = runs;
    this.period = period;
    for (int i = 0; i < runs.size(); i++) {
      Run run = runs.get(i);
      checkStart(run, i == 0 ? Optional.empty() : Optional.of(runs.get(i - 1)), byId);
      run.numbers().forEachGap(gap -> addGap(run, gap));
    }
  }

  /**
   * Judges the {@code runs} of a node, the oldest first.
   *
   * @param byId the runs of all nodes, because a node can inherit the files of another wallet
   */
  static NodeReport of(String name, List<Run> runs, Map<String, Run> byId, Period period) {
    NodeReport report = new NodeReport(name, runs, byId, period);
    report.describeEnds();
    return report;
  }

  /** Judges runs that were only guessed. */
  static NodeReport ofFormerRelease(String file, List<Run> runs, Period period) {
    NodeReport report = new NodeReport("The node of " + file, runs, Map.of(), period);
    report.remarks.add(
        "these events have no 'run' (release 1.7.0 or older), so gaps are judged only roughly");
    return report;
  }

  /** Returns how many gaps may lie in the period. */
  long gaps() {
    return gaps;
  }

  String line() {
    long events = runs.stream().mapToLong(Run::events).sum();
    Instant last = runs.stream().map(Run::last).max(Instant::compareTo).orElseThrow();
    List<String> parts = new ArrayList<>();
    parts.add(
        counted(events, "event")
            + " in "
            + counted(runs.size(), "run")
            + " from "
            + shown(runs.get(0).first())
            + " to "
            + shown(last));
    parts.addAll(shownGaps);
    if (gaps > MAX_SHOWN) {
      parts.add(counted(gaps - MAX_SHOWN, "more gap"));
    }
    if (gapsOutsidePeriod > 0) {
      parts.add(counted(gapsOutsidePeriod, "gap") + " outside the requested time");
    } else if (gaps == 0) {
      parts.add("no gap");
    }
    parts.addAll(remarks);
    return name + ": " + String.join("; ", parts);
  }

  static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /** Checks what lies between the first event of {@code run} and the run before it. */
  private void checkStart(Run run, Optional<Run> older, Map<String, Run> byId) {
    long lowest = run.numbers().lowest();
    Optional<Position> link = run.previous();
    Optional<Run> linked = link.map(Position::run).map(byId::get);
    if (linked.isPresent()) {
      Run previous = linked.get();
      long firstMissing = previous.numbers().highest() + 1;
      if (firstMissing <= link.get().seq()) {
        SeqSet.Gap end =
            new SeqSet.Gap(firstMissing, link.get().seq(), previous.last(), run.first());
        add(describe(end), mayBeInPeriod(previous, run));
      }
    } else if (lowest > 1 || link.isPresent()) {
      if (older.isPresent()) {
        Instant after = older.get().last();
        add(
            lowest > 1
                ? describe(new SeqSet.Gap(1, lowest - 1, after, run.first()))
                : "run " + link.get().run() + " is missing" + between(after, run.first()),
            mayBeInPeriod(older.get(), run));
      } else if (period.startsBefore(run.first())) {
        add(
            "the events before " + shown(run.first()) + " are missing, probably rotated away",
            true);
      } else {
        remarks.add("older events are not in these logs");
      }
    }
  }

  /** Returns whether the time between two runs may overlap the period. */
  private boolean mayBeInPeriod(Run older, Run newer) {
    boolean hasClockStepped = newer.first().isBefore(older.last());
    return hasClockStepped
        || !newer.first().isBefore(period.since()) && older.last().isBefore(period.until());
  }

  private void addGap(Run run, SeqSet.Gap gap) {
    add(describe(gap), run.mayBeInPeriod(gap.first(), gap.last()));
  }

  private void add(String gap, boolean mayBeInPeriod) {
    if (!mayBeInPeriod) {
      gapsOutsidePeriod++;
    } else if (++gaps <= MAX_SHOWN) {
      shownGaps.add(gap);
    }
  }

  private void describeEnds() {
    List<String> unknownEnds =
        runs.subList(0, runs.size() - 1).stream()
            .filter(run -> !run.endsWithStop())
            .map(run -> shown(run.last()))
            .toList();
    if (!unknownEnds.isEmpty()) {
      remarks.add(
          counted(unknownEnds.size(), "run")
              + " ended without a stop, most recently after "
              + unknownEnds.get(unknownEnds.size() - 1));
    }
    remarks.add(
        runs.get(runs.size() - 1).endsWithStop()
            ? "the last run stopped in order"
            : "the last run is still going, or its end is unknown");
  }

  private static String describe(SeqSet.Gap gap) {
    return "seq "
        + gap.first()
        + " to "
        + gap.last()
        + " is missing"
        + between(gap.after(), gap.before());
  }

  private static String between(Instant after, Instant before) {
    return " between " + shown(after) + " and " + shown(before);
  }

  private static String shown(Instant time) {
    return time.truncatedTo(ChronoUnit.MILLIS).toString();
  }
}
