package io.novakms.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.acceptance.MeasuredServer;
import io.novakms.acceptance.MeasuredServer.Kind;
import io.novakms.bench.FrontedNode.Cold;
import io.novakms.bench.FrontedNode.Request;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What an app in front of an enclave feels, and what the node takes of the processors for it: right
 * after a start, and warm. On each server, and where a former release is given, beside it; all by
 * turns, so that what else goes on meets all alike.
 */
final class EnclavePart implements Part {
  private static final int KEYS = 100;
  private static final int ROUNDS = 8;
  private static final int FIRST = 1_000;
  private static final Duration LONG = Duration.ofHours(1);
  private static final double COLD_TIMES = 2;
  private static final double LONGEST_MILLIS = 30;

  private static final String QUICK = ", quick start";
  private static final String FORMER = ", former release";

  /** What {@code JAVA_QUICK_START} of the enclave's image stands for. */
  private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

  /** What the native node takes of the processors against the release ee606d3. */
  private static final Map<String, Double> NATIVE =
      Map.of("derive", 0.57, "put", 0.63, "get", 0.48);

  private static final String VALUE =
      Base64.getEncoder().encodeToString(Samples.bytes(Samples.VALUE_BYTES, 12));

  private static final Request DERIVE =
      (client, thread, number) ->
          client.send(
              "POST", "/kms/derive", Optional.of(object().put("path", thread + "/" + number)));
  private static final Request PUT =
      (client, thread, number) ->
          client.send(
              "PUT",
              "/kms/data",
              Optional.of(object().put("key", key(thread, number)).put("value", VALUE)));
  private static final Request GET =
      (client, thread, number) ->
          client.send("GET", "/kms/data?key=" + key(thread, number), Optional.empty());
  private static final Request SIGN =
      (client, thread, number) ->
          client.send(
              "POST",
              "/kms/sign",
              Optional.of(object().put("key", "wallet").put("message", "message " + number)));

  /** An app's day: each derives, writes and reads in turn. */
  private static final Request MIXED =
      (client, thread, number) ->
          List.of(DERIVE, PUT, GET).get(number % 3).send(client, thread, number / 3);

  @Override
  public String name() {
    return "enclave";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Path present = Path.of(System.getProperty("kms.war", "target/nova-kms.war"));
    List<FrontedNode> nodes = new ArrayList<>();
    try {
      for (Kind kind : Kind.current()) {
        if (kind.title().matches(settings.servers())) {
          nodes.add(start(kind, "", present, "", settings));
          if (kind == Kind.PAYARA_MICRO && (kind.title() + QUICK).matches(settings.servers())) {
            nodes.add(start(kind, QUICK, present, QUICK_START, settings));
          }
          settings.former().ifPresent(war -> nodes.add(start(kind, FORMER, war, "", settings)));
        }
      }
      warm(nodes, settings, report);
      // Last, so that what plays the enclave and its apps is warm.
      for (FrontedNode node : nodes) {
        report.write(settings.directory());
        restart(node, settings, report);
      }
    } finally {
      nodes.forEach(FrontedNode::close);
    }
  }

  private static FrontedNode start(
      Kind kind, String what, Path war, String java, Settings settings) {
    String title = kind.title() + what;
    Map<String, String> options =
        Map.of("KMS_WARM_UP_SECONDS", "10", "_JAVA_OPTIONS", settings.nodeOptions() + " " + java);
    String directory = "bench-enclave-" + title.toLowerCase().replaceAll("\\W+", "-");
    MeasuredServer server = MeasuredServer.start(kind, directory, war, options);
    return new FrontedNode(title, server, server.callers(settings.threads()));
  }

  private void warm(List<FrontedNode> nodes, Settings settings, Report report) {
    Map<String, Request> requests = new LinkedHashMap<>();
    requests.put("derive", DERIVE);
    requests.put("put", PUT);
    requests.put("get", GET);
    if (settings.former().isEmpty()) {
      // The first release has no such route.
      requests.put("sign", SIGN);
    }
    requests.keySet().removeIf(name -> !name.matches(settings.only()));
    // Writes first, so that reads find what they read.
    nodes.forEach(node -> node.run(PUT, settings.threads(), LONG, KEYS));
    // Few at once first: among many threads the compilers hardly get a turn.
    for (int threads : List.of(2, settings.threads())) {
      int each = settings.warmUp() / threads / requests.size() / 2;
      for (Request request : requests.values()) {
        nodes.forEach(node -> node.run(request, threads, LONG, each));
      }
    }
    requests.forEach((name, request) -> compare(name, request, nodes, settings, report));
  }

  private void compare(
      String request, Request sent, List<FrontedNode> nodes, Settings settings, Report report) {
    double[] cpu = new double[nodes.size()];
    double[] compiler = new double[nodes.size()];
    double[] kernel = new double[nodes.size()];
    System.out.println("enclave: " + request);
    Duration time = Duration.ofMillis(1_000L * settings.load() / ROUNDS);
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < nodes.size(); i++) {
        LoadDriver.Outcome outcome =
            nodes.get(i).run(sent, settings.threads(), time, Integer.MAX_VALUE);
        cpu[i] += outcome.cpuMicros() / ROUNDS;
        compiler[i] += outcome.cpuMicros(CpuTime.Work.COMPILER) / ROUNDS;
        kernel[i] += outcome.kernelMicros() / ROUNDS;
      }
    }
    for (int i = 0; i < nodes.size(); i++) {
      String what = nodes.get(i).title() + ": " + request + ", CPU of the node";
      add(report, what, cpu[i] - compiler[i], "µs");
      add(report, what + ", of it kernel", kernel[i], "µs");
      add(report, what + ", beside it compilers", compiler[i], "µs");
      if (settings.former().isPresent() && !isFormer(nodes.get(i))) {
        int former = i;
        while (!isFormer(nodes.get(former))) {
          former++;
        }
        double ratio = (cpu[i] - compiler[i]) / (cpu[former] - compiler[former]);
        String title = nodes.get(i).title() + ": " + request + " against former";
        report.add(Target.below(title, NATIVE.get(request), ratio, "times"));
      }
    }
  }

  /** That of a server follows the others on it. */
  private static boolean isFormer(FrontedNode node) {
    return node.title().endsWith(FORMER);
  }

  private void restart(FrontedNode node, Settings settings, Report report) {
    double warm = node.run(MIXED, 1, LONG, 3 * FIRST).millis(50);
    add(report, node.title() + ": median of one client, warm", warm, "ms");
    for (int run = 1; run <= settings.measurements(); run++) {
      Cold ready = node.restart(MeasuredServer::restart, MIXED, FIRST);
      add(report, node.title() + ", start " + run + ": ", ready, warm);
      if (!isFormer(node)) {
        Cold waited = node.restart(MeasuredServer::restartUnregistered, MIXED, FIRST);
        add(report, node.title() + ", new instance " + run + ": ", waited, warm);
      }
    }
  }

  private void add(Report report, String title, Cold cold, double warm) {
    double[] millis = Arrays.stream(cold.nanos()).sorted().mapToDouble(one -> one / 1e6).toArray();
    double median = millis[FIRST / 2];
    add(report, title + "to the first 200", cold.opened().toMillis() / 1e3, "s");
    add(report, title + "CPU until then", cold.cpu().toMillis() / 1e3, "s");
    add(report, title + "the very first", cold.nanos()[0] / 1e6, "ms");
    add(report, title + "median of the first " + FIRST, median, "ms");
    report.add(Target.below(title + "median against warm", COLD_TIMES, median / warm, "times"));
    report.add(Target.below(title + "the longest", LONGEST_MILLIS, millis[FIRST - 1], "ms"));
  }

  private void add(Report report, String what, double value, String unit) {
    report.add(Figure.of(name(), what, value, unit));
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static String key(int thread, int number) {
    return "load-" + thread + "-" + number % KEYS;
  }
}
