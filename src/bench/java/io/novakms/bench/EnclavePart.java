package io.novakms.bench;

import io.novakms.testing.BuiltWar;
import java.nio.file.Path;
import java.util.List;

/**
 * Measures the CPU time of a warm node that is called as in an enclave. With {@code bench.former},
 * it compares two releases.
 */
final class EnclavePart implements Part {
  private static final double MAX_CPU_RATIO = 1.05;

  @Override
  public String name() {
    return "enclave";
  }

  @Override
  public void measure(Settings settings, Report report) {
    if (settings.former().isPresent()) {
      compareReleases(settings.former().get(), settings, report);
      return;
    }
    try (FrontedNode node = FrontedNode.start("", BuiltWar.path(), "", settings)) {
      new WarmCost(name(), settings, report).measure(List.of(node));
    }
  }

  /** A node's place in the order can change its CPU time, so new nodes repeat the comparison. */
  private void compareReleases(Path former, Settings settings, Report report) {
    WarmCost cost = new WarmCost(name(), settings, report);
    Path war = BuiltWar.path();
    String formerJava = System.getProperty("bench.former.java", "");
    try (FrontedNode first = FrontedNode.start(", former first", former, formerJava, settings);
        FrontedNode second = FrontedNode.start(", this second", war, "", settings)) {
      cost.measure(List.of(first, second))
          .forEach(
              (request, micros) ->
                  report.add(againstFormer(second, request, micros[1] / micros[0])));
    }
    report.write(settings.directory());
    try (FrontedNode first = FrontedNode.start(", this first", war, "", settings);
        FrontedNode second = FrontedNode.start(", former second", former, formerJava, settings)) {
      cost.measure(List.of(first, second))
          .forEach(
              (request, micros) ->
                  report.add(againstFormer(first, request, micros[0] / micros[1])));
    }
  }

  private static Target againstFormer(FrontedNode node, String request, double ratio) {
    String title = node.title() + ": " + request + " against the former release";
    return Target.below(title, MAX_CPU_RATIO, ratio, "times");
  }
}
