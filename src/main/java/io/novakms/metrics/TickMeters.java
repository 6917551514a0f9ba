package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.node.Step;
import io.novakms.node.TickListener;
import io.novakms.node.TickReport;
import io.novakms.node.TickReport.Outcome;
import io.novakms.node.TickReport.StepReport;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Times ticks and their steps, and counts those that came to no end. */
final class TickMeters implements TickListener {
  private final Map<Outcome, Timer> ticks;
  private final Map<Step, Map<Outcome, Timer>> steps = new EnumMap<>(Step.class);
  private final LongAdder broken;
  private volatile Instant lastEnd = Instant.EPOCH;

  TickMeters(Meters meters) {
    this.ticks = meters.timers("tick.duration", "Duration of ticks, by result", Outcome.class);
    String help = "Duration of the steps of ticks, by result";
    for (Step step : Step.values()) {
      steps.put(
          step, meters.timers("tick.step.duration", help, Outcome.class, "step", step.word()));
    }
    this.broken =
        meters.adder(
            "ticks.broken",
            "Ticks that were abandoned because they hung, or that ended with an internal error");
    meters.gauge(
        "tick.last.timestamp.seconds",
        "When the last tick ended, in Unix seconds; 0 before the first",
        () -> Meters.seconds(lastEnd));
  }

  @Override
  public void finished(TickReport report) {
    for (StepReport step : report.steps()) {
      steps.get(step.step()).get(step.outcome()).record(step.duration());
    }
    ticks.get(outcome(report.steps())).record(report.duration());
    lastEnd = report.startedAt().plus(report.duration());
  }

  @Override
  public void failed() {
    broken.increment();
  }

  /** A tick ends as its last step does. */
  private static Outcome outcome(List<StepReport> steps) {
    return steps.isEmpty() ? Outcome.FAILED : steps.getLast().outcome();
  }
}
