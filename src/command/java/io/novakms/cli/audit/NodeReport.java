package io.novakms.cli.audit;

import io.novakms.audit.AuditOutput.Position;
import io.novakms.audit.Predecessor;
import io.novakms.model.Plural;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Judges whether one node's events are complete, and says so in one line. Time before, between and
 * after its runs is a gap unless a witness proves that the node answered nothing in it.
 */
final class NodeReport {
  private static final int MAX_SHOWN = 3;

  private final String name;
  private final List<Run> runs;
  private final Period period;
  private final Witnesses witnesses;
  private final List<String> shownGaps = new ArrayList<>();
  private final List<String> remarks = new ArrayList<>();
  private long gaps;
  private long gapsOutsidePeriod;
  private long unproven;

  /** Prepares to judge the {@code runs} of a node, the oldest first. */
  NodeReport(String name, List<Run> runs, Period period, Witnesses witnesses) {
    this.name = name;
    this.runs = runs;
    this.period = period;
    this.witnesses = witnesses;
  }

  /**
   * Judges runs that have ids.
   *
   * @param byId the runs of all nodes, because a node can inherit the files of another wallet
   * @param continued those that another run names as its predecessor
   */
  NodeReport judge(Map<String, Run> byId, Set<Run> continued) {
    checkRuns(byId);
    describeKills();
    remarks.add(checkEnd(continued.contains(newest())));
    return this;
  }

  /** Judges runs that were only guessed, and that runs of a later release may continue. */
  NodeReport judgeGuessedRuns(boolean mayBeContinued) {
    checkRuns(Map.of());
    checkEnd(mayBeContinued);
    remarks.add(
        "these events have no 'run' (release 1.7.0 or older), so gaps are judged only roughly");
    return this;
  }

  /** Returns how many gaps may lie in the period. */
  long gaps() {
    return gaps;
  }

  String line() {
    long events = runs.stream().mapToLong(Run::events).sum();
    Instant last = runs.stream().map(Run::last).max(Instant::compareTo).orElseThrow();
    List<String> parts = new ArrayList<>();
    String count = Plural.of(events, "event") + " in " + Plural.of(runs.size(), "run");
    parts.add(count + " from " + shown(runs.getFirst().first()) + " to " + shown(last));
    parts.addAll(shownGaps);
    if (gaps > MAX_SHOWN) {
      parts.add(Plural.of(gaps - MAX_SHOWN, "more gap"));
    }
    if (gapsOutsidePeriod > 0) {
      parts.add(Plural.of(gapsOutsidePeriod, "gap") + " outside the requested time");
    } else if (gaps == 0 && unproven == 0) {
      parts.add("no gap");
    }
    if (unproven > 0) {
      parts.add(Plural.of(unproven, "possible gap") + ", which --since would name");
    }
    parts.addAll(remarks);
    return name + ": " + String.join("; ", parts);
  }

  private Run newest() {
    return runs.getLast();
  }

  private void checkRuns(Map<String, Run> byId) {
    for (int i = 0; i < runs.size(); i++) {
      Run run = runs.get(i);
      Optional<Run> linked = run.previous().last().map(Position::run).map(byId::get);
      Optional<Run> older = i == 0 ? linked : Optional.of(runs.get(i - 1));
      if (older.isPresent()) {
        checkRestart(older.get(), run, linked);
      } else {
        checkStart(run);
      }
      run.numbers().forEachGap(gap -> addGap(run, gap));
    }
  }

  /** Checks the time before the oldest run. */
  private void checkStart(Run run) {
    if (run.previous().end() == Predecessor.End.NONE) {
      return;
    }
    boolean hadEvents = run.numbers().lowest() > 1 || run.previous().last().isPresent();
    if (!period.reachesBefore(run.first())) {
      remarks.add(
          hadEvents ? "older events are not in these logs" : "the node may have run before");
    } else if (hadEvents) {
      add(
          "the events before "
              + shown(run.first())
              + " are missing: rotated away, removed or never written",
          true);
    } else {
      add("nothing proves that the node did not run before " + shown(run.first()), true);
    }
  }

  /**
   * Checks the time between {@code older} and {@code run}, which says that it follows {@code
   * linked}.
   */
  private void checkRestart(Run older, Run run, Optional<Run> linked) {
    Predecessor previous = run.previous();
    long lastSeq = previous.last().map(Position::seq).orElse(0L);
    long lowest = run.numbers().lowest();
    String between = between(older.last(), run.first());
    boolean mayBeInPeriod = mayBeInPeriod(older, run) || mayBeInPeriod(linked.orElse(older), run);
    if (lowest > 1) {
      add(missing(1, lowest - 1) + between, mayBeInPeriod);
    } else if (linked.isEmpty() && previous.last().isPresent()) {
      add("run " + previous.last().get().run() + " is missing" + between, mayBeInPeriod);
    } else if (linked.isPresent() && linked.get().numbers().highest() < lastSeq) {
      add(missing(linked.get().numbers().highest() + 1, lastSeq) + between, mayBeInPeriod);
    } else if (previous.end() == Predecessor.End.UNKNOWN) {
      add("the end of a run may be missing" + between, mayBeInPeriod);
    } else if (mayBeInPeriod && !(previous.isProven() && linked.equals(Optional.of(older)))) {
      addUnproven("nothing proves that the node was down" + between);
    }
  }

  /** Checks the time after the newest run, and returns a remark about it. */
  private String checkEnd(boolean isContinued) {
    Run run = newest();
    String end =
        run.endsWithStop()
            ? "the last run stopped in order"
            : "the last run is still going, or its end is unknown";
    long next = run.numbers().highest() + 1;
    if (!run.mayBeInPeriod(next, next)) {
      return end;
    }
    String node = run.node().orElse("");
    List<LatestEvent> latest = witnesses.about(node);
    Optional<String> lack = latest.stream().flatMap(event -> lackUpTo(event).stream()).findFirst();
    Optional<LatestEvent> proof =
        latest.stream().filter(LatestEvent::isCertain).filter(run::isRunOf).findFirst();
    if (lack.isPresent()) {
      add(lack.get() + " (for a copy, pass an earlier --until)", true);
    } else if (proof.isPresent()) {
      return "up to date according to " + proof.get().source();
    } else if (!latest.isEmpty()
        || witnesses.members().contains(node)
        || !isContinued && endsTooEarly(run)) {
      addUnproven("nothing proves that the node answered no request after " + shown(run.last()));
    }
    return end;
  }

  /** Describes what the logs lack at their end if the node has come as far as {@code latest}. */
  private Optional<String> lackUpTo(LatestEvent latest) {
    String after = " after " + shown(newest().last()) + ", according to " + latest.source();
    if (runs.stream().noneMatch(run -> run.isRunOf(latest))) {
      return Optional.of("a run is missing" + after);
    }
    return runs.stream()
        .filter(run -> run.isRunOf(latest) && run.numbers().highest() < latest.seq())
        .map(run -> missing(run.numbers().highest() + 1, latest.seq()) + after)
        .findFirst();
  }

  /**
   * Judges the last run of a node that has no witness. If the members are known, this is a former
   * one, whose log can never reach the present.
   */
  private boolean endsTooEarly(Run run) {
    boolean endsBeforePeriod = run.last().isBefore(period.since());
    if (witnesses.members().isEmpty()) {
      return endsBeforePeriod || period.hasEnd();
    }
    boolean wasMember = run.node().filter(witnesses.former()::contains).isPresent();
    return (wasMember || !endsBeforePeriod) && !run.endsWithStop();
  }

  /** A plain search claims no time, so the logs of releases without a witness do not fail it. */
  private void addUnproven(String gap) {
    if (period.hasStart() || period.hasEnd() || !witnesses.members().isEmpty()) {
      add(gap, true);
    } else {
      unproven++;
    }
  }

  /** Returns whether the time between two runs may overlap the period. */
  private boolean mayBeInPeriod(Run older, Run newer) {
    boolean hasClockStepped = newer.first().isBefore(older.last());
    return hasClockStepped
        || !newer.first().isBefore(period.since()) && older.last().isBefore(period.until());
  }

  private void addGap(Run run, SeqSet.Gap gap) {
    add(
        missing(gap.first(), gap.last()) + between(gap.after(), gap.before()),
        run.mayBeInPeriod(gap.first(), gap.last()));
  }

  private void add(String gap, boolean mayBeInPeriod) {
    if (!mayBeInPeriod) {
      gapsOutsidePeriod++;
    } else if (++gaps <= MAX_SHOWN) {
      shownGaps.add(gap);
    }
  }

  private void describeKills() {
    List<String> unknownEnds =
        runs.subList(0, runs.size() - 1).stream()
            .filter(run -> !run.endsWithStop())
            .map(run -> shown(run.last()))
            .toList();
    if (!unknownEnds.isEmpty()) {
      remarks.add(
          Plural.of(unknownEnds.size(), "run")
              + " ended without a stop, most recently after "
              + unknownEnds.getLast());
    }
  }

  private static String missing(long firstSeq, long lastSeq) {
    return "seq " + firstSeq + " to " + lastSeq + " is missing";
  }

  private static String between(Instant after, Instant before) {
    return " between " + shown(after) + " and " + shown(before);
  }

  private static String shown(Instant time) {
    return time.truncatedTo(ChronoUnit.MILLIS).toString();
  }
}
