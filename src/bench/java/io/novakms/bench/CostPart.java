package io.novakms.bench;

import io.novakms.bench.CostStage.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Searches for the request that the default rate limit counts lowest. A request's ratio is its CPU
 * time for each request that it counts as, divided by the CPU time of a single derivation.
 */
final class CostPart implements Part {
  private static final int WARM_UP_TURNS = 2;
  private static final int TURNS = 3;

  /** In each turn, a request is repeated until it has taken this long. */
  private static final double TURN_MICROS = 50_000;

  private static final double WARM_UP_MICROS = 2_000_000;
  private static final double TARGET = 10;

  @Override
  public String name() {
    return "cost";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Map<CostlyRequest, List<Sample>> samples = new LinkedHashMap<>();
    for (CostlyRequest request : CostlyRequests.all()) {
      if (request == CostlyRequests.DERIVATION || request.name().matches(settings.only())) {
        samples.put(request, new ArrayList<>());
      }
    }
    try (CostStage stage = new CostStage()) {
      stage.sample(CostlyRequests.DERIVATION, WARM_UP_MICROS);
      for (int turn = -WARM_UP_TURNS; turn < TURNS; turn++) {
        for (CostlyRequest request : samples.keySet()) {
          Sample sample = stage.sample(request, TURN_MICROS);
          if (turn >= 0) {
            samples.get(request).add(sample);
          }
        }
      }
    }

    double unit = median(samples.get(CostlyRequests.DERIVATION)).micros();
    report.add(Figure.of(name(), "CPU time of a single derivation", unit, "µs"));
    double highest = 0;
    for (Map.Entry<CostlyRequest, List<Sample>> entry : samples.entrySet()) {
      Sample sample = median(entry.getValue());
      double ratio = sample.micros() / sample.counted() / unit;
      String title = entry.getKey().name() + ", counted as " + sample.counted();
      report.add(Figure.of(name(), title, ratio, "times"));
      highest = Math.max(highest, ratio);
    }
    report.add(Target.below("the highest CPU time against its count", TARGET, highest, "times"));
  }

  private static Sample median(List<Sample> samples) {
    return samples.stream()
        .sorted(Comparator.comparingDouble(Sample::micros))
        .toList()
        .get(samples.size() / 2);
  }
}
