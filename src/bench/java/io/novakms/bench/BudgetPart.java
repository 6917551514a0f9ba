package io.novakms.bench;

import io.novakms.bench.LoadDriver.Outcome;
import io.novakms.bench.LoadDriver.Request;
import io.novakms.devnet.AppCallException;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

/**
 * Signatures that charge one budget on three real nodes: one at a time against conditional writes,
 * and from 32 callers at all three nodes. The loads run by turns.
 */
final class BudgetPart implements Part {
  private static final int ROUNDS = 5;
  private static final int CALLERS = 32;
  private static final double MAX_LATENCY_RATIO = 1.5;
  private static final double MIN_RATE_RATIO = 3;
  private static final Payments KEY = new Payments("agent", 1_000_000_000_000_000L, 86_400);

  private final AtomicLong nonce = new AtomicLong();
  private final LongAdder failures = new LongAdder();

  @Override
  public String name() {
    return "budget";
  }

  @Override
  public void measure(Settings settings, Report report) {
    try (WritesStage stage = new WritesStage(settings, name(), Optional.empty())) {
      LoadDriver first = new LoadDriver(stage.clients(), stage::cpuTime);
      LoadDriver all = new LoadDriver(stage.clientsOfAllNodes(), stage::cpuTime);
      Request conditional = WritesPart.conditional();
      Request payment = payment();
      first.send(conditional, settings.threads(), settings.warmUp() / 3);
      first.send(payment, 2, settings.warmUp() / 3);
      all.send(payment, CALLERS, settings.warmUp() / 3);
      report.add(
          Figure.of(
              name(),
              "payments that failed while the nodes were cold",
              failures.sumThenReset(),
              ""));
      Duration time = Duration.ofMillis(1_000L * settings.load() / ROUNDS);
      List<Outcome> writes = new ArrayList<>();
      List<Outcome> alone = new ArrayList<>();
      List<Outcome> together = new ArrayList<>();
      for (int round = 0; round < ROUNDS; round++) {
        writes.add(first.run(conditional, 1, time));
        alone.add(first.run(payment, 1, time));
        together.add(all.run(payment, CALLERS, time));
      }
      double writeMs =
          add(report, "PUT with if_version, 1 caller: median", "ms", writes, one -> one.millis(50));
      double aloneMs = add(report, "payment, 1 caller: median", "ms", alone, one -> one.millis(50));
      double aloneRate = add(report, "payment, 1 caller: rate", "/s", alone, Outcome::perSecond);
      double rate = add(report, "payment, 32 callers: rate", "/s", together, Outcome::perSecond);
      add(report, "payment, 32 callers: median", "ms", together, one -> one.millis(50));
      add(report, "payment, 32 callers: slowest", "ms", together, one -> one.millis(100));
      report.add(
          Target.below(
              "a payment, against a PUT with if_version",
              MAX_LATENCY_RATIO,
              aloneMs / writeMs,
              "times"));
      report.add(
          Target.above(
              "rate of 32 callers of one budget, against one",
              MIN_RATE_RATIO,
              rate / aloneRate,
              "times"));
      report.add(Target.below("payments that failed", 1, failures.sum(), ""));
    }
  }

  private Request payment() {
    return (client, thread, number) -> {
      try {
        client.call("POST", "/kms/sign", Optional.of(KEY.pay(nonce.incrementAndGet(), 1_000_000)));
      } catch (AppCallException e) {
        failures.increment();
        System.out.println("a payment failed: " + e.getMessage());
      }
    };
  }

  /** Reports and returns the median of all rounds. */
  private double add(
      Report report, String what, String unit, List<Outcome> rounds, ToDoubleFunction<Outcome> of) {
    double[] values = rounds.stream().mapToDouble(of).sorted().toArray();
    double median = values[values.length / 2];
    report.add(new Figure(name(), what, median, (values[values.length - 1] - values[0]) / 2, unit));
    return median;
  }
}
