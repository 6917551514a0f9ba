package io.novakms.bench;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.acceptance.MeasuredServer.Kind;
import io.novakms.bench.LoadDriver.Request;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How long a node on Payara Micro and one on WildFly take to start, each by itself. Then the same
 * requests to three by turns: to these two, and to a Payara Micro whose memory is as Java and
 * malloc choose it. All are set up and prepared by {@code server-config}.
 */
final class ServersPart implements Part {
  private static final String START = "start";
  private static final byte[] VALUE = Samples.bytes(Samples.VALUE_BYTES, 17);

  /** Undoes what {@code start-micro.sh} sets to keep the process small. */
  private static final Map<String, String> LARGE =
      Map.of(
          "_JAVA_OPTIONS", "-Xms512m -XX:TrimNativeHeapInterval=0",
          "MALLOC_ARENA_MAX", "16");

  @Override
  public String name() {
    return "servers";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Path war = Path.of(System.getProperty("kms.war", "target/nova-kms.war"));
    if (START.matches(settings.only())) {
      Kind.current().forEach(kind -> start(kind, war, settings, report));
    }
    if (requests(settings).isEmpty()) {
      return;
    }
    try (MeasuredServer payara = MeasuredServer.start(Kind.PAYARA_MICRO, "bench-payara", war);
        MeasuredServer wildfly = MeasuredServer.start(Kind.WILDFLY, "bench-wildfly", war);
        MeasuredServer large = MeasuredServer.start(Kind.PAYARA_MICRO, "bench-large", war, LARGE)) {
      Map<String, MeasuredServer> nodes = new LinkedHashMap<>();
      nodes.put(Kind.PAYARA_MICRO.title(), payara);
      nodes.put(Kind.WILDFLY.title(), wildfly);
      nodes.put(Kind.PAYARA_MICRO.title() + " with a heap of full size", large);
      compare(nodes, settings, report);
    }
  }

  private void start(Kind kind, Path war, Settings settings, Report report) {
    try (MeasuredServer node = MeasuredServer.start(kind, "bench-start", war)) {
      List<Duration> times =
          Stream.generate(node::restart).limit(settings.measurements()).sorted().toList();
      double median = times.get(times.size() / 2).toMillis() / 1e3;
      report.add(
          Figure.of(name(), START + ", " + kind.title() + ": to the first 200", median, "s"));
    }
  }

  static Map<String, Request> requests(Settings settings) {
    Map<String, Request> requests = new LinkedHashMap<>();
    requests.put("PUT /kms/data", (client, thread, number) -> client.put("k" + thread, VALUE, 0));
    requests.put(
        "GET /kms/data",
        (client, thread, number) -> {
          // If only this request is measured, its first call during the warm-up stores the value.
          if (client.get("k" + thread).isEmpty()) {
            client.put("k" + thread, VALUE, 0);
            client.get("k" + thread).orElseThrow();
          }
        });
    requests.put(
        "POST /kms/derive",
        (client, thread, number) -> client.derive("wallet/" + thread + "/" + number, "", 32));
    requests.keySet().removeIf(name -> !name.matches(settings.only()));
    return requests;
  }

  private void compare(Map<String, MeasuredServer> nodes, Settings settings, Report report) {
    List<String> titles = List.copyOf(nodes.keySet());
    List<LoadDriver> drivers =
        nodes.values().stream().map(node -> LoadDriver.of(node, settings)).toList();
    Map<String, Request> requests = requests(settings);
    int warmUp = settings.warmUp() / requests.size() / drivers.size();
    requests
        .values()
        .forEach(request -> drivers.forEach(d -> d.send(request, settings.threads(), warmUp)));
    requests.forEach(
        (request, sent) -> {
          List<Turns> turns =
              Turns.measure(drivers, drivers.stream().map(driver -> sent).toList(), settings);
          for (int i = 0; i < titles.size(); i++) {
            String what = request + ", " + titles.get(i) + ": ";
            report.add(Figure.of(name(), what + "CPU of it", turns.get(i).cpuMicros(), "µs"));
            report.add(
                Figure.of(name(), what + "without compilers", turns.get(i).nodeMicros(), "µs"));
            report.add(Figure.of(name(), what + "median", turns.get(i).medianMillis(), "ms"));
          }
        });
  }
}
