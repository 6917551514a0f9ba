package io.novakms.bench;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.bench.FrontedNode.Cold;
import io.novakms.testing.BuiltWar;
import java.util.List;

/** Measures what the fast path and the warm-up gain, on Payara Micro as it runs in an enclave. */
final class ShortcutsPart implements Part {
  private static final int FIRST = 1_000;

  @Override
  public String name() {
    return "shortcuts";
  }

  @Override
  public void measure(Settings settings, Report report) {
    // The fast path comes first, because it also warms up the clients and the emulated TEE.
    try (FrontedNode node = start("", "", settings)) {
      new WarmCost(name(), settings, report)
          .measure(List.of(node, node.withoutFastPath()))
          .forEach(
              (request, micros) ->
                  add(
                      report,
                      request + ": fast path against JAX-RS",
                      micros[0] / micros[1],
                      "times"));
      measureStarts(node, settings, report);
    }
    try (FrontedNode node = start(", no warm-up", "-DKMS_WARM_UP_SECONDS=0", settings)) {
      measureStarts(node, settings, report);
    }
  }

  private static FrontedNode start(String variant, String java, Settings settings) {
    return FrontedNode.start(
        MeasuredServer.Kind.PAYARA_MICRO, variant, BuiltWar.path(), java, settings);
  }

  private void measureStarts(FrontedNode node, Settings settings, Report report) {
    for (int run = 1; run <= settings.measurements(); run++) {
      Cold cold = node.restart(MeasuredServer::restart, FrontRequests.MIXED, FIRST);
      String title = node.title() + ", start " + run + ": ";
      add(report, title + "to the first 200", cold.opened().toMillis() / 1e3, "s");
      add(report, title + "the first request", cold.nanos()[0] / 1e6, "ms");
      add(report, title + "median of the first " + FIRST, cold.millis(50), "ms");
      add(report, title + "their 99th percentile", cold.millis(99), "ms");
    }
  }

  private void add(Report report, String what, double value, String unit) {
    report.add(Figure.of(name(), what, value, unit));
  }
}
