package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.hostile.Attack;
import io.novakms.testing.Exposition;
import io.novakms.testing.TestApp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The default limit on unauthenticated requests, on real servers. */
@Tag("long")
class PublicLimitsIT {
  private static final int CONNECTIONS = 12;

  /** The number of delayed responses that shows a flood to be slowed down. */
  private static final int DELAYED = 30;

  /** Payara answers health probes with a servlet of its own. */
  @Test
  void floodIsDelayedOnPayara() {
    assertFloodsAreDelayed("limits-payara", PayaraMicro::prepared);
  }

  @Test
  void floodIsDelayedOnWildFly() {
    assertFloodsAreDelayed("limits-wildfly", WildFly::prepared);
  }

  private static void assertFloodsAreDelayed(
      String name, Function<ServerPlan, ServerUnderTest> driver) {
    Map<String, String> settings = Map.of("PUBLIC_RATE_LIMIT_PER_MINUTE", "600");
    try (SingleNode node = SingleNode.prepare(name, Jdks.ofThisTest(), driver, settings)) {
      node.server().start();
      node.register();
      node.awaitServing();
      TestApp app = node.newApp("beside");

      for (String path : List.of("/health", "/console/console.js", "/openapi.json")) {
        double before = delayed(node);
        try (Attack flood = node.hostile().pipelined(CONNECTIONS, path)) {
          await(path)
              .atMost(SingleNode.SOON)
              .pollInterval(Duration.ofSeconds(1))
              .until(() -> delayed(node) > before + DELAYED);

          assertThat(app.call("POST", TestApp.DERIVE, TestApp.object().put("path", "a")).has("key"))
              .isTrue();
          assertThat(node.get("/health").statusCode()).isEqualTo(200);
          assertThat(node.health("live")).isEqualTo(200);
          assertThat(flood.isUnderWay()).isTrue();
        }
      }
      assertThat(node.server().complaints()).noneMatch(SingleNode.UNEXPECTED);
    }
  }

  private static double delayed(SingleNode node) {
    return Exposition.text(node.get("/prometheus").body())
        .value("nova_kms_rate_limited_total", "limit", "delayed");
  }
}
