package io.novakms.bench;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.acceptance.MeasuredServer.Kind;
import io.novakms.bench.LoadDriver.Outcome;
import io.novakms.bench.LoadDriver.Request;
import io.novakms.hostile.Attack;
import io.novakms.hostile.HostileClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * How long a registered app waits while one unauthenticated address pipelines requests for {@code
 * /openapi.json} on 100 connections and uploads slowly on 40 more. The node runs as in an enclave
 * and cannot tell that address from the app's, which is the harder case.
 */
final class FloodPart implements Part {
  private static final int PIPELINING = 100;
  private static final int UPLOADING = 40;
  private static final int APP_THREADS = 2;
  private static final int MAX_WARM_UP = 4_000;
  private static final Request DERIVE =
      (client, thread, number) -> client.derive("wallet/" + number, "", 32);

  @Override
  public String name() {
    return "flood";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Path war = Path.of(System.getProperty("kms.war", "target/nova-kms.war"));
    for (Kind kind : Kind.values()) {
      if (kind.title().matches(settings.servers())) {
        Outcome flooded = measure(kind, kind.title(), war, settings, report);
        report.add(
            Target.below(
                kind.title() + ": 95th percentile in a flood", 1_000, flooded.millis(95), "ms"));
        settings
            .former()
            .ifPresent(
                former ->
                    measure(kind, kind.title() + ", former release", former, settings, report));
      }
    }
  }

  private Outcome measure(Kind kind, String title, Path war, Settings settings, Report report) {
    Duration time = Duration.ofSeconds(settings.load());
    try (MeasuredServer node =
        MeasuredServer.start(
            kind, "bench-flood", war, Map.of("PUBLIC_RATE_LIMIT_PER_MINUTE", "600"))) {
      LoadDriver driver = LoadDriver.of(node, settings);
      driver.send(DERIVE, APP_THREADS, Math.min(settings.warmUp(), MAX_WARM_UP));
      Outcome quiet = driver.run(DERIVE, APP_THREADS, time);
      HostileClient client = new HostileClient(node.frontUrl(), null);
      Outcome flooded;
      try (Attack requests = client.pipelined(PIPELINING, "/openapi.json");
          Attack uploads = client.slowBodies(UPLOADING)) {
        flooded = driver.run(DERIVE, APP_THREADS, time);
        if (!requests.isUnderWay() || !uploads.isUnderWay()) {
          throw new IllegalStateException("the flood ended early");
        }
      }
      report.add(Figure.of(name(), title + ": 95th percentile, quiet", quiet.millis(95), "ms"));
      report.add(Figure.of(name(), title + ": 95th percentile, flooded", flooded.millis(95), "ms"));
      report.add(
          Figure.of(
              name(),
              title + ": app requests, flooded against quiet",
              flooded.perSecond() / quiet.perSecond(),
              "times"));
      return flooded;
    }
  }
}
