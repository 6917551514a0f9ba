package io.novakms.bench;

import io.novakms.acceptance.Jdks;
import io.novakms.acceptance.MeasuredServer;
import io.novakms.acceptance.MeasuredServer.Kind;
import io.novakms.bench.LoadDriver.Request;
import io.novakms.testing.BuiltWar;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares CPU per request and memory on Payara Micro 6 with Java 17 and on the build's own Payara
 * Micro and JDK. With {@code bench.former}, it compares that release with this one instead.
 */
final class VersionsPart implements Part {
  private static final double MAX_CPU_RATIO = 1.05;

  private record Candidate(String title, Kind kind, Path javaHome, Path war) {}

  @Override
  public String name() {
    return "versions";
  }

  @Override
  public void measure(Settings settings, Report report) {
    settings
        .former()
        .ifPresentOrElse(
            former -> compareReleases(former, settings, report),
            () -> run(candidates(settings), settings, report));
  }

  /** The server that is measured second can take a tenth more CPU time, so both orders are run. */
  private void compareReleases(Path former, Settings settings, Report report) {
    Path war = BuiltWar.path();
    Map<String, Double> forward =
        run(
            List.of(release("former, first", former), release("this, second", war)),
            settings,
            report);
    Map<String, Double> backward =
        run(
            List.of(release("this, first", war), release("former, second", former)),
            settings,
            report);
    forward.forEach(
        (route, ratio) ->
            report.add(
                Target.below(
                    route + ": CPU against the former release, geometric mean of both orders",
                    MAX_CPU_RATIO,
                    Math.sqrt(ratio / backward.get(route)),
                    "times")));
  }

  private static Candidate release(String title, Path war) {
    return new Candidate(title, Kind.PAYARA_MICRO, Jdks.ofThisTest(), war);
  }

  /** Returns the CPU time of the last candidate against the first, by route. */
  private Map<String, Double> run(List<Candidate> candidates, Settings settings, Report report) {
    List<MeasuredServer> nodes = new ArrayList<>();
    try {
      for (Candidate one : candidates) {
        String former =
            one.war().equals(BuiltWar.path()) ? "" : System.getProperty("bench.former.java", "");
        Map<String, String> options =
            Map.of("_JAVA_OPTIONS", settings.nodeOptions() + " " + former);
        String directory = "bench-version-" + nodes.size();
        nodes.add(MeasuredServer.start(one.kind(), one.javaHome(), directory, one.war(), options));
      }
      return compare(candidates, nodes, settings, report);
    } finally {
      nodes.forEach(MeasuredServer::close);
    }
  }

  private static List<Candidate> candidates(Settings settings) {
    Path war = BuiltWar.path();
    Kind six = Kind.PAYARA_MICRO_6;
    String java = ", Java " + Runtime.version().feature();
    List<Candidate> all = new ArrayList<>();
    all.add(new Candidate("Payara 6, oldest Java", six, Jdks.oldest(), war));
    // Tells the effect of the JDK from that of the server.
    all.add(new Candidate("Payara 6" + java, six, Jdks.ofThisTest(), war));
    all.add(new Candidate("the build's Payara" + java, Kind.PAYARA_MICRO, Jdks.ofThisTest(), war));
    all.removeIf(one -> !one.title().matches(settings.servers()));
    return all;
  }

  private Map<String, Double> compare(
      List<Candidate> candidates, List<MeasuredServer> nodes, Settings settings, Report report) {
    List<LoadDriver> drivers = nodes.stream().map(node -> LoadDriver.of(node, settings)).toList();
    Map<String, Request> requests = ServersPart.requests(settings);
    int warmUp = settings.warmUp() / requests.size() / drivers.size();
    for (Request request : requests.values()) {
      drivers.forEach(driver -> driver.send(request, settings.threads(), warmUp));
    }
    Map<String, Double> ratios = new LinkedHashMap<>();
    requests.forEach(
        (route, request) -> {
          List<Turns> turns =
              Turns.measure(drivers, drivers.stream().map(driver -> request).toList(), settings);
          for (int i = 0; i < turns.size(); i++) {
            String what = route + ", " + candidates.get(i).title() + ": ";
            double micros = turns.get(i).nodeMicros();
            double ratio = micros / turns.get(0).nodeMicros();
            ratios.put(route, ratio);
            report.add(Figure.of(name(), what + "CPU without compilers", micros, "µs"));
            report.add(Figure.of(name(), what + "against the first server", ratio, "times"));
          }
        });
    for (int i = 0; i < nodes.size(); i++) {
      double resident = StartupStage.resident(ProcessHandle.of(nodes.get(i).pid()).orElseThrow());
      String what = candidates.get(i).title() + ": resident after the load";
      report.add(Figure.of(name(), what, resident, "MiB"));
    }
    return ratios;
  }
}
