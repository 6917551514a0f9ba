package io.novakms.bench;

import io.novakms.bench.OfferedWrites.Result;
import io.novakms.devnet.AppClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Batches of puts on three real nodes: late ones against punctual ones, and twice the rate that the
 * nodes can take. A former release is measured afterwards, since an overload disturbs its
 * neighbours.
 */
final class OverloadPart implements Part {
  private static final int ROUNDS = 11;
  private static final int WARM_UP_ROUNDS = 5;

  /** For each node, as many as a node with the production profile sends itself before it opens. */
  private static final int WARM_UP_REQUESTS = 3 * 3000;

  private static final Duration LATE = Duration.ofSeconds(3);
  private static final int USUAL_CALLERS = 12;
  private static final Duration USUAL_LEAD = Duration.ofSeconds(1);

  /** Eight clients, and 24: twice the requests that three nodes handle for one app at once. */
  private static final List<Integer> MANY_CALLERS = List.of(64, 192);

  private static final double UNLIMITED = Double.POSITIVE_INFINITY;
  private static final double MAX_LATE_RATIO = 4;
  private static final double MIN_OVERLOAD_SHARE = 0.7;
  private static final double MIN_RECOVERED_SHARE = 0.9;

  @Override
  public String name() {
    return "overload";
  }

  @Override
  public void measure(Settings settings, Report report) {
    measure("this release", Optional.empty(), settings, report);
    if (settings.former().isPresent()) {
      measure("former release", settings.former(), settings, report);
    }
  }

  private void measure(String release, Optional<Path> war, Settings settings, Report report) {
    if (!release.matches(settings.servers())) {
      return;
    }
    try (WritesStage stage = new WritesStage(settings, war.isEmpty() ? name() : "former", war)) {
      OfferedWrites writes = new OfferedWrites(stage);
      Duration time = Duration.ofSeconds(settings.load());
      warmUp(stage.clientsOfAllNodes());
      for (int round = 0; round < WARM_UP_ROUNDS; round++) {
        writes.sendOnce(LATE);
        usualLoad(writes, time);
      }
      lateness(release + ": ", writes, report);
      overload(release + ": ", writes, settings, report);
    }
  }

  /** Batches are too few for Java to compile the code that runs once for each request. */
  private static void warmUp(List<AppClient> clients) {
    for (int i = 0; i < WARM_UP_REQUESTS; i++) {
      clients.get(i % clients.size()).derive("warm-up", "", 32);
    }
  }

  private void lateness(String title, OfferedWrites writes, Report report) {
    double[][] millis = new double[2][ROUNDS];
    int failed = 0;
    for (int round = 0; round < 2 * ROUNDS; round++) {
      long start = System.nanoTime();
      failed += writes.sendOnce(LATE.multipliedBy(round % 2));
      millis[round % 2][round / 2] = (System.nanoTime() - start) / 1e6;
    }
    Arrays.stream(millis).forEach(Arrays::sort);
    double punctual = millis[0][ROUNDS / 2];
    double late = millis[1][ROUNDS / 2];
    report.add(Figure.of(name(), title + "a punctual batch, median", punctual, "ms"));
    report.add(Figure.of(name(), title + "a late batch, median", late, "ms"));
    report.add(
        Target.below(
            title + "a late batch against a punctual one",
            MAX_LATE_RATIO,
            late / punctual,
            "times"));
    report.add(Target.below(title + "puts that failed in these batches", 1, failed, ""));
  }

  private void overload(String release, OfferedWrites writes, Settings settings, Report report) {
    Duration time = Duration.ofSeconds(settings.load());
    Duration window = time.multipliedBy(2);
    List<Double> usual = new ArrayList<>();
    List<Double> recovered = new ArrayList<>();
    List<Double> retained = new ArrayList<>();
    Map<Integer, List<Double>> during = new TreeMap<>();
    // Neighbouring windows alone would hide a gradual decline.
    double best = 0;
    for (int round = 1; round <= settings.measurements(); round++) {
      for (int callers : MANY_CALLERS) {
        String title = release + "round " + round + ", " + callers + " callers, ";
        double before = add(report, title + "before", usualLoad(writes, window));
        double overloaded =
            add(report, title + "overload", writes.offer(2 * before, callers, time, window));
        double after = add(report, title + "after", usualLoad(writes, window));
        usual.add(before);
        recovered.add(after / before);
        best = Math.max(best, before);
        retained.add(after / best);
        best = Math.max(best, after);
        during.computeIfAbsent(callers, any -> new ArrayList<>()).add(overloaded / best);
      }
    }
    report.add(Figure.of(name(), release + "before an overload, mean", mean(usual), "/s"));
    during.forEach(
        (callers, shares) ->
            addMean(
                report,
                release + callers + " callers, overload against the best rate",
                MIN_OVERLOAD_SHARE,
                shares));
    addMean(report, release + "after against before", MIN_RECOVERED_SHARE, recovered);
    addMean(report, release + "after against the best earlier rate", MIN_RECOVERED_SHARE, retained);
    report.add(
        Target.below(release + "late puts that failed at the end", 1, writes.sendOnce(LATE), ""));
  }

  /** A single ratio can be off by a fifth, so only the mean has a target. */
  private void addMean(Report report, String title, double target, List<Double> ratios) {
    double mean = mean(ratios);
    report.add(Target.above(title + ", mean of " + ratios.size(), target, mean, "times"));
    if (ratios.size() > 1) {
      double variance = mean(ratios.stream().map(ratio -> Math.pow(ratio - mean, 2)).toList());
      report.add(
          Figure.of(
              name(),
              title + ", standard error",
              Math.sqrt(variance / (ratios.size() - 1)),
              "times"));
    }
  }

  private static double mean(List<Double> values) {
    return values.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
  }

  private static Result usualLoad(OfferedWrites writes, Duration time) {
    return writes.offer(UNLIMITED, USUAL_CALLERS, USUAL_LEAD, time);
  }

  /** Reports a run, and returns its rate. */
  private double add(Report report, String title, Result result) {
    report.add(Figure.of(name(), title + ", puts", result.perSecond(), "/s"));
    report.add(Figure.of(name(), title + ", CPU of all nodes per put", result.cpuMicros(), "µs"));
    result
        .failures()
        .forEach(
            (code, count) ->
                report.add(Figure.of(name(), title + ", attempts with " + code, count, "")));
    return result.perSecond();
  }
}
