package io.novakms.bench;

import io.novakms.bench.LoadDriver.Outcome;
import io.novakms.bench.LoadDriver.Request;
import io.novakms.devnet.AppClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes to one of three nodes that are answered at once, when a majority holds them, and where
 * they start from what is there; and reads, plain and strong. All by turns, so that what else goes
 * on meets all alike. Where a former release is given, its plain writes and reads are among them.
 */
final class WritesPart implements Part {
  private static final int ROUNDS = 5;
  private static final int KEYS_PER_THREAD = 100;
  private static final double MEDIAN_MILLIS = 15;
  private static final double SHARE = 0.6;
  private static final double CONDITION = 2;
  private static final double ONCE_RATIO = 1.2;
  private static final String ONCE = "PUT with once";
  private static final String LOCAL = "PUT at local";
  private static final String MAJORITY = "PUT at majority";
  private static final String CONDITIONAL = "PUT with if_version";
  private static final String FRESH = "GET";
  private static final String OWN_COPY = "GET with consistent=false";
  private static final double FRESH_CPU = 2;
  private static final double FRESH_DURATION = 5;
  private static final String ALL_CPU = "CPU of all nodes, without compilers";
  private static final String VALUE =
      Base64.getEncoder().encodeToString(Samples.bytes(Samples.VALUE_BYTES, 16));

  /** What is sent again and again, and to whom. */
  private record Load(String name, WritesStage stage, Request request) {
    LoadDriver driver() {
      return new LoadDriver(stage.clients(), stage::cpuTime);
    }
  }

  @Override
  public String name() {
    return "writes";
  }

  @Override
  public void measure(Settings settings, Report report) {
    if (Stream.of(LOCAL, MAJORITY, ONCE, CONDITIONAL)
        .anyMatch(name -> name.matches(settings.only()))) {
      measureWrites(settings, report);
    }
    if (FRESH.matches(settings.only())) {
      measureReads(settings, report);
    }
  }

  /** Reads are fresh only at nodes that demand a majority for each write. */
  private void measureReads(Settings settings, Report report) {
    try (WritesStage stage = new WritesStage(settings, "reads", Optional.empty(), "majority")) {
      new Load(MAJORITY, stage, put("majority"))
          .driver()
          .send(put("majority"), settings.threads(), settings.threads() * KEYS_PER_THREAD);
      List<Load> loads =
          List.of(
              new Load(OWN_COPY, stage, get("&consistent=false")), new Load(FRESH, stage, fresh()));
      for (Load load : loads) {
        load.driver().send(load.request(), settings.threads(), settings.warmUp() / loads.size());
      }
      // Many reads share their messages, so they hardly warm the path between the nodes.
      loads.get(1).driver().send(fresh(), 2, settings.warmUp() / 2);
      compare(loads, 1, settings, report);
      compare(loads, settings.threads(), settings, report);
      addReadTarget(report, "CPU time", FRESH_CPU, settings.threads(), ALL_CPU);
      addReadTarget(report, "duration", FRESH_DURATION, 1, "median");
    }
  }

  private void measureWrites(Settings settings, Report report) {
    try (WritesStage stage = new WritesStage(settings, "writes", Optional.empty())) {
      List<Load> loads = new ArrayList<>(plain("", stage));
      loads.add(new Load(ONCE, stage, once()));
      loads.add(new Load(CONDITIONAL, stage, conditional()));
      if (settings.former().isPresent()) {
        try (WritesStage former = new WritesStage(settings, "former", settings.former())) {
          loads.addAll(plain("former release: ", former));
          measure(loads, settings, report);
        }
      } else {
        measure(loads, settings, report);
      }
    }
  }

  private static List<Load> plain(String title, WritesStage stage) {
    return List.of(
        new Load(title + LOCAL, stage, put("local")),
        new Load(title + MAJORITY, stage, put("majority")));
  }

  private void measure(List<Load> all, Settings settings, Report report) {
    List<Load> loads = all.stream().filter(load -> load.name().matches(settings.only())).toList();
    for (Load load : loads) {
      load.driver().send(load.request(), settings.threads(), settings.warmUp() / loads.size());
    }
    compare(loads, 1, settings, report);
    compare(loads, settings.threads(), settings, report);
    if (loads.stream().map(Load::name).toList().containsAll(List.of(MAJORITY, ONCE))) {
      report.add(
          Target.below(
              "PUT with once against one at majority",
              ONCE_RATIO,
              report.figure(title(ONCE, 1) + "median").value()
                  / report.figure(title(MAJORITY, 1) + "median").value(),
              "times"));
    }
    if (loads.size() == all.size()) {
      addTargets(settings, report);
    }
  }

  private void addReadTarget(Report report, String what, double limit, int threads, String figure) {
    report.add(
        Target.below(
            what + " of a fresh GET against one of the own copy",
            limit,
            report.figure(title(FRESH, threads) + figure).value()
                / report.figure(title(OWN_COPY, threads) + figure).value(),
            "times"));
  }

  private void addTargets(Settings settings, Report report) {
    double majority = report.figure(title(MAJORITY, 1) + "median").value();
    report.add(Target.below("PUT at majority, three nodes", MEDIAN_MILLIS, majority, "ms"));
    report.add(
        Target.below(
            "PUT with if_version against one at majority",
            CONDITION,
            report.figure(title(CONDITIONAL, 1) + "median").value() / majority,
            "times"));
    String each = "rate";
    report.add(
        Target.above(
            "rate at majority against local",
            SHARE,
            report.figure(title(MAJORITY, settings.threads()) + each).value()
                / report.figure(title(LOCAL, settings.threads()) + each).value(),
            "times"));
  }

  /** Writes a value, and returns the node's answer. */
  static JsonNode write(AppClient client, String key, String concern) {
    return write(client, body(key).put("write_concern", concern));
  }

  private static JsonNode write(AppClient client, ObjectNode body) {
    return client.call("PUT", "/kms/data", Optional.of(body));
  }

  private static ObjectNode body(String key) {
    return JsonNodeFactory.instance.objectNode().put("key", key).put("value", VALUE);
  }

  private void compare(List<Load> loads, int threads, Settings settings, Report report) {
    Duration time = Duration.ofMillis(1_000L * settings.load() / ROUNDS);
    Outcome[][] outcomes = new Outcome[loads.size()][ROUNDS];
    long[] workNanos = new long[loads.size()];
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < loads.size(); i++) {
        Load load = loads.get(i);
        Duration before = load.stage().workOfAllNodes();
        outcomes[i][round] = load.driver().run(load.request(), threads, time);
        workNanos[i] += load.stage().workOfAllNodes().minus(before).toNanos();
      }
    }
    for (int i = 0; i < loads.size(); i++) {
      String what = title(loads.get(i).name(), threads);
      Outcome[] rounds = outcomes[i];
      report.add(figure(what + "median", "ms", rounds, outcome -> outcome.millis(50)));
      report.add(figure(what + "99 %", "ms", rounds, outcome -> outcome.millis(99)));
      report.add(figure(what + "rate", "/s", rounds, Outcome::perSecond));
      report.add(figure(what + "CPU of the node", "µs", rounds, Outcome::cpuMicros));
      long requests = Arrays.stream(rounds).mapToLong(one -> one.nanos().getTotalCount()).sum();
      double micros = workNanos[i] / 1e3 / requests;
      report.add(Figure.of(name(), what + ALL_CPU, micros, "µs"));
    }
  }

  /** The median of all rounds. */
  private Figure figure(String what, String unit, Outcome[] rounds, ToDoubleFunction<Outcome> of) {
    double[] values = Arrays.stream(rounds).mapToDouble(of).sorted().toArray();
    double spread = (values[values.length - 1] - values[0]) / 2;
    return new Figure(name(), what, values[values.length / 2], spread, unit);
  }

  private static Request put(String concern) {
    return (client, thread, number) -> write(client, key(thread, number), concern);
  }

  /** The first attempt of a write as the clients send it. */
  private static Request once() {
    return (client, thread, number) -> {
      ObjectNode body = body(key(thread, number)).put("write_concern", "majority");
      body.putObject("once")
          .put("id", UUID.randomUUID().toString())
          .put("sent_at_ms", System.currentTimeMillis());
      write(client, body);
    };
  }

  /** Each write starts from the one before it, which no other thread replaces. */
  static Request conditional() {
    Map<String, String> versions = new ConcurrentHashMap<>();
    return (client, thread, number) -> {
      String key = "conditional/" + key(thread, number);
      ObjectNode body = body(key);
      Optional.ofNullable(versions.get(key))
          .ifPresentOrElse(
              version -> body.put("if_version", version), () -> body.put("if_absent", true));
      versions.put(key, write(client, body).path("version").stringValue(null));
    };
  }

  private static Request fresh() {
    return (client, thread, number) -> {
      JsonNode read = client.call("GET", "/kms/data?key=" + key(thread, number), Optional.empty());
      if (!read.path("fresh").asBoolean()) {
        throw new IllegalStateException("no majority confirmed the read");
      }
    };
  }

  private static Request get(String more) {
    return (client, thread, number) ->
        client.call("GET", "/kms/data?key=" + key(thread, number) + more, Optional.empty());
  }

  private static String key(int thread, int number) {
    return "writes/" + thread + "/" + number % KEYS_PER_THREAD;
  }

  private static String title(String load, int threads) {
    return load + ", " + threads + " at once: ";
  }
}
