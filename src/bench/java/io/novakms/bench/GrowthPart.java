package io.novakms.bench;

import io.novakms.http.api.NodesResource;
import io.novakms.http.api.StatusResource;
import io.novakms.http.console.ConsoleResource;
import io.novakms.http.message.Json;
import io.novakms.wiring.NodeGraph;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * How the work of a node grows: a tick, and what anyone may ask, with its cluster; reads, writes
 * and lists with the number of apps that share a million records, in a JVM of its own ({@link
 * GrowthMain}).
 */
final class GrowthPart implements Part {
  private static final int[] MEMBERS = {10, 100, 1000};
  private static final int[] APPS = {1, 10, 100};

  @Override
  public String name() {
    return "growth";
  }

  @Override
  public void measure(Settings settings, Report report) {
    for (int members : MEMBERS) {
      try (TickStage stage = new TickStage(members - 1, Duration.ZERO)) {
        new Cluster(stage, members, settings, report).measure();
      }
    }
    for (int apps : APPS) {
      String time = Integer.toString(settings.seconds());
      String printed =
          OwnJvm.run(
              List.of("-Xmx2500m", "-XX:+UseSerialGC"),
              GrowthMain.class,
              Integer.toString(apps),
              time);
      OwnJvm.addFigures(name(), printed, report);
    }
  }

  private record Cluster(TickStage stage, int members, Settings settings, Report report) {
    void measure() {
      NodeGraph node = stage.newNode(true);
      add("first tick, elapsed", TickStage.millisBeforePush(stage.tick(node)), "ms");
      double[] quiet = new double[2 * settings.measurements() + 1];
      for (int i = 0; i < quiet.length; i++) {
        stage.mine();
        quiet[i] = TickStage.millisBeforePush(stage.tick(node));
      }
      Arrays.sort(quiet);
      add("later tick, elapsed", quiet[quiet.length / 2], "ms");
      addAnswer(
          "/status", new StatusResource(node.observer(), node.config(), node.audit())::status);
      addAnswer("/nodes", new NodesResource(node.observer(), node.health())::nodes);
      ConsoleResource console =
          new ConsoleResource(node.observer(), node.config(), node.metrics(), node.clients());
      addAnswer("/console/state", () -> console.stateOf(true));
      node.heartbeat().stop();
    }

    private void addAnswer(String route, Supplier<Object> answer) {
      Duration time = Duration.ofSeconds(settings.seconds());
      add(route, ThreadCpu.micros(time, () -> Json.bytes(answer.get())), "µs");
      add(route + ", body", Json.bytes(answer.get()).length, "bytes");
    }

    private void add(String what, double value, String unit) {
      report.add(Figure.of("growth", members + " members: " + what, value, unit));
    }
  }
}
