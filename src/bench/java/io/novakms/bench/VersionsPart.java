package io.novakms.bench;

import io.novakms.acceptance.Jdks;
import io.novakms.acceptance.MeasuredServer;
import io.novakms.acceptance.MeasuredServer.Kind;
import io.novakms.bench.LoadDriver.Request;
import io.novakms.testing.BuiltWar;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Compares CPU per request and memory on Payara Micro 6 with Java 17 and on the build's own Payara
 * Micro and JDK. With {@code bench.former}, the baseline is that release on Payara 6 and Java 17.
 */
final class VersionsPart implements Part {
  private record Candidate(String title, Kind kind, Path javaHome, Path war) {}

  @Override
  public String name() {
    return "versions";
  }

  @Override
  public void measure(Settings settings, Report report) {
    List<Candidate> candidates = candidates(settings);
    List<MeasuredServer> nodes = new ArrayList<>();
    try {
      for (Candidate one : candidates) {
        Map<String, String> options = Map.of("_JAVA_OPTIONS", settings.nodeOptions());
        String directory = "bench-version-" + nodes.size();
        nodes.add(MeasuredServer.start(one.kind(), one.javaHome(), directory, one.war(), options));
      }
      compare(candidates, nodes, settings, report);
    } finally {
      nodes.forEach(MeasuredServer::close);
    }
  }

  private static List<Candidate> candidates(Settings settings) {
    Path war = BuiltWar.path();
    Kind six = Kind.PAYARA_MICRO_6;
    String java = ", Java " + Runtime.version().feature();
    List<Candidate> all = new ArrayList<>();
    settings
        .former()
        .ifPresent(former -> all.add(new Candidate("former release", six, Jdks.oldest(), former)));
    all.add(new Candidate("Payara 6, oldest Java", six, Jdks.oldest(), war));
    // Tells the effect of the JDK from that of the server.
    all.add(new Candidate("Payara 6" + java, six, Jdks.ofThisTest(), war));
    all.add(new Candidate("the build's Payara" + java, Kind.PAYARA_MICRO, Jdks.ofThisTest(), war));
    all.removeIf(one -> !one.title().matches(settings.servers()));
    return all;
  }

  private void compare(
      List<Candidate> candidates, List<MeasuredServer> nodes, Settings settings, Report report) {
    List<LoadDriver> drivers = nodes.stream().map(node -> LoadDriver.of(node, settings)).toList();
    Map<String, Request> requests = ServersPart.requests(settings);
    int warmUp = settings.warmUp() / requests.size() / drivers.size();
    for (Request request : requests.values()) {
      drivers.forEach(driver -> driver.send(request, settings.threads(), warmUp));
    }
    requests.forEach(
        (route, request) -> {
          List<Turns> turns =
              Turns.measure(drivers, drivers.stream().map(driver -> request).toList(), settings);
          for (int i = 0; i < turns.size(); i++) {
            String what = route + ", " + candidates.get(i).title() + ": ";
            double micros = turns.get(i).nodeMicros();
            double ratio = micros / turns.get(0).nodeMicros();
            report.add(Figure.of(name(), what + "CPU without compilers", micros, "µs"));
            report.add(Figure.of(name(), what + "against the first server", ratio, "times"));
          }
        });
    for (int i = 0; i < nodes.size(); i++) {
      double resident = StartupStage.resident(ProcessHandle.of(nodes.get(i).pid()).orElseThrow());
      String what = candidates.get(i).title() + ": resident after the load";
      report.add(Figure.of(name(), what, resident, "MiB"));
    }
  }
}
