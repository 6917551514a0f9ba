package io.novakms.cli.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Guesses the runs of events that releases before 1.8.0 wrote, which name neither node nor run. A
 * file is taken to be of one node, and to continue the earlier file whose numbers fit best. Files
 * must arrive in the order of their first events.
 */
final class FormerRuns {
  /** Concurrent requests logged out of order, but by less than this. */
  private static final Duration MAX_DISORDER = Duration.ofSeconds(1);

  private final Period period;
  private final List<Log> logs = new ArrayList<>();
  private Log current;

  /** The runs that seem to be of one node, the oldest first, and the first file with its events. */
  record Log(String file, List<Run> runs) {
    Run newest() {
      return runs.getLast();
    }
  }

  FormerRuns(Period period) {
    this.period = period;
  }

  void endFile() {
    current = null;
  }

  /** Returns the run to which {@code event} must be added. */
  Run runOf(Event event, String file) {
    if (current == null) {
      current =
          logs.stream()
              .filter(log -> !isLater(log.newest().last(), event.time()))
              .min(Comparator.comparingLong(log -> misfit(log.newest(), event)))
              .filter(log -> event.seq() > 1 || !isRestart(log.newest(), event))
              .orElseGet(() -> newLog(file));
    }
    if (current.runs().isEmpty() || isRestart(current.newest(), event)) {
      current.runs().add(new Run(period));
    }
    return current.newest();
  }

  List<Log> logs() {
    return logs;
  }

  private Log newLog(String file) {
    Log log = new Log(file, new ArrayList<>());
    logs.add(log);
    return log;
  }

  private static long misfit(Run run, Event event) {
    if (isRestart(run, event)) {
      return Long.MAX_VALUE;
    }
    return Math.max(0, event.seq() - run.numbers().highest());
  }

  private static boolean isRestart(Run run, Event event) {
    return run.numbers().contains(event.seq())
        || event.seq() < run.numbers().lowest() && isLater(event.time(), run.last());
  }

  private static boolean isLater(Instant time, Instant other) {
    return Duration.between(other, time).compareTo(MAX_DISORDER) > 0;
  }
}
