package io.novakms.bench;

import io.novakms.bench.FrontedNode.Request;
import io.novakms.bench.LoadDriver.Outcome;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Warms nodes up, and reports their CPU time per request. They take short turns, so that a change
 * in the machine's speed affects all alike.
 *
 * @param part the name under which the figures are reported
 */
record WarmCost(String part, Settings settings, Report report) {
  /** Turns are short, so that a change in the machine's speed affects all nodes alike. */
  private static final Duration TURN = Duration.ofMillis(500);

  /**
   * Returns the microseconds of each node, by the request's name. They include the collector's
   * threads, but not the compilers'.
   */
  Map<String, double[]> measure(List<FrontedNode> nodes) {
    Map<String, Request> requests = FrontRequests.chosen(settings);
    // The writes come first, so that the reads find values.
    nodes.forEach(node -> node.send(FrontRequests.PUT, settings.threads(), FrontRequests.KEYS));
    // Begin with few clients, because the compilers hardly get a turn among many threads.
    for (int threads : List.of(2, settings.threads())) {
      int each = settings.warmUp() / threads / requests.size() / 2;
      for (Request request : requests.values()) {
        nodes.forEach(node -> node.send(request, threads, each));
      }
    }
    Map<String, double[]> micros = new LinkedHashMap<>();
    requests.forEach((name, request) -> micros.put(name, takeTurns(name, request, nodes)));
    return micros;
  }

  private double[] takeTurns(String name, Request request, List<FrontedNode> nodes) {
    System.out.println(part + ": " + name);
    int rounds = (int) Duration.ofSeconds(settings.load()).dividedBy(TURN);
    Outcome[][] turns = new Outcome[nodes.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < nodes.size(); i++) {
        turns[i][round] = nodes.get(i).run(request, settings.threads(), TURN, Integer.MAX_VALUE);
      }
    }
    double[] micros = new double[nodes.size()];
    Arrays.setAll(micros, i -> summarize(nodes.get(i).title() + ": " + name, turns[i]));
    return micros;
  }

  private double summarize(String title, Outcome[] turns) {
    double compilers = mean(turns, turn -> turn.cpuMicros(CpuTime.Work.COMPILER));
    double node = mean(turns, Outcome::cpuMicros) - compilers;
    add(title + ", CPU of the node", node);
    add(title + ", of which the kernel", mean(turns, Outcome::kernelMicros));
    add(
        title + ", of which the collector",
        mean(turns, turn -> turn.cpuMicros(CpuTime.Work.COLLECTOR)));
    add(title + ", CPU of the compilers", compilers);
    return node;
  }

  private void add(String what, double micros) {
    report.add(Figure.of(part, what, micros, "µs"));
  }

  private static double mean(Outcome[] turns, ToDoubleFunction<Outcome> figure) {
    return Arrays.stream(turns).mapToDouble(figure).average().orElseThrow();
  }
}
