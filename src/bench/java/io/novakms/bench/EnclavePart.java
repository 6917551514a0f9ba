package io.novakms.bench;

import static io.novakms.bench.FrontRequests.MIXED;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.acceptance.MeasuredServer.Kind;
import io.novakms.bench.FrontedNode.Cold;
import io.novakms.testing.BuiltWar;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures a node as it runs in an enclave: its CPU time when it is warm, and its first responses
 * after a start. With {@code bench.former}, it compares the CPU time of two releases instead.
 */
final class EnclavePart implements Part {
  private static final int FIRST = 1_000;
  private static final double COLD_TIMES = 2;
  private static final double LONGEST_MILLIS = 30;
  private static final double MAX_CPU_RATIO = 1;

  private static final String QUICK = ", quick start";

  /** What {@code JAVA_QUICK_START} of the enclave's image stands for. */
  private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

  @Override
  public String name() {
    return "enclave";
  }

  @Override
  public void measure(Settings settings, Report report) {
    List<Kind> kinds =
        Kind.current().stream().filter(kind -> kind.title().matches(settings.servers())).toList();
    settings
        .former()
        .ifPresentOrElse(
            former -> kinds.forEach(kind -> compareReleases(kind, former, settings, report)),
            () -> compareServers(kinds, settings, report));
  }

  private void compareServers(List<Kind> kinds, Settings settings, Report report) {
    List<FrontedNode> nodes = new ArrayList<>();
    try {
      for (Kind kind : kinds) {
        nodes.add(FrontedNode.start(kind, "", BuiltWar.path(), "", settings));
        if (kind == Kind.PAYARA_MICRO && (kind.title() + QUICK).matches(settings.servers())) {
          nodes.add(FrontedNode.start(kind, QUICK, BuiltWar.path(), QUICK_START, settings));
        }
      }
      new WarmCost(name(), settings, report).measure(nodes);
      // Last, so that what plays the enclave and its apps is warm.
      for (FrontedNode node : nodes) {
        report.write(settings.directory());
        restart(node, settings, report);
      }
    } finally {
      nodes.forEach(FrontedNode::close);
    }
  }

  /** A node's place in the order can change its CPU time, so new nodes repeat the comparison. */
  private void compareReleases(Kind kind, Path former, Settings settings, Report report) {
    WarmCost cost = new WarmCost(name(), settings, report);
    Path war = BuiltWar.path();
    String formerJava = System.getProperty("bench.former.java", "");
    try (FrontedNode first =
            FrontedNode.start(kind, ", former first", former, formerJava, settings);
        FrontedNode second = FrontedNode.start(kind, ", this second", war, "", settings)) {
      cost.measure(List.of(first, second))
          .forEach(
              (request, micros) ->
                  report.add(againstFormer(second, request, micros[1] / micros[0])));
    }
    report.write(settings.directory());
    try (FrontedNode first = FrontedNode.start(kind, ", this first", war, "", settings);
        FrontedNode second =
            FrontedNode.start(kind, ", former second", former, formerJava, settings)) {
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

  private void restart(FrontedNode node, Settings settings, Report report) {
    double warm = node.send(MIXED, 1, 3 * FIRST).millis(50);
    add(report, node.title() + ": median of one client, warm", warm, "ms");
    for (int run = 1; run <= settings.measurements(); run++) {
      Cold ready = node.restart(MeasuredServer::restart, MIXED, FIRST);
      add(report, node.title() + ", start " + run + ": ", ready, warm);
      Cold waited = node.restart(MeasuredServer::restartUnregistered, MIXED, FIRST);
      add(report, node.title() + ", new instance " + run + ": ", waited, warm);
    }
  }

  private void add(Report report, String title, Cold cold, double warm) {
    double median = cold.millis(50);
    add(report, title + "to the first 200", cold.opened().toMillis() / 1e3, "s");
    add(report, title + "CPU until then", cold.cpu().toMillis() / 1e3, "s");
    add(report, title + "the very first", cold.nanos()[0] / 1e6, "ms");
    add(report, title + "median of the first " + FIRST, median, "ms");
    report.add(Target.below(title + "median against warm", COLD_TIMES, median / warm, "times"));
    report.add(Target.below(title + "the longest", LONGEST_MILLIS, cold.millis(100), "ms"));
  }

  private void add(Report report, String what, double value, String unit) {
    report.add(Figure.of(name(), what, value, unit));
  }
}
