package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.setup.ChainTiming;
import io.novakms.model.AppId;
import io.novakms.testing.ImageSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;

/** Three nodes in virtual time, with the settings that {@code init} writes for a public chain. */
@Tag("ci")
class CallsADayTest {
  private static final int NODES = 3;
  private static final int APPS = 10;
  private static final int MINUTES = 20;
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Map<String, String> settings = new HashMap<>();
  @AutoClose private ChangingCluster cluster;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void idleNodeFitsAFreePlanAndTenActiveAppsAddAtMostAQuarter(int providers) {
    start(providers);
    List<AppClient> apps =
        IntStream.range(0, APPS).mapToObj(i -> cluster.nodes().app(AppId.of(10 + i))).toList();

    double idle = callsADay(List.of());
    callsADay(apps);
    double busy = callsADay(apps);

    assertThat(idle).isBetween(8_000.0, (double) ChainTiming.IDLE_CALLS_A_DAY);
    assertThat(busy / idle).isBetween(1.01, 1.25);
  }

  /** These are the figures of {@code docs/guide/enclave.md}. */
  @Test
  void enclaveImageCallsEachOfThreeProvidersAsOftenAsItsPageSays() {
    Map<String, String> image = ImageSettings.of(Path.of("server-config"), Map.of());
    settings.put("KMS_CHAIN_GRACE_SECONDS", image.get("KMS_CHAIN_GRACE_SECONDS"));
    // The image keeps the defaults of these, which the simulation would replace.
    assertThat(image)
        .doesNotContainKeys(
            "CHAIN_MAX_AGE_SECONDS", "KMS_NODE_TICK_SECONDS", "REGISTRY_CACHE_TTL_SECONDS");
    settings.put("CHAIN_MAX_AGE_SECONDS", "120");
    settings.put("KMS_NODE_TICK_SECONDS", "15");
    settings.put("REGISTRY_CACHE_TTL_SECONDS", "60");
    startWithProviders(3);
    List<AppClient> apps =
        IntStream.range(0, APPS).mapToObj(i -> cluster.nodes().app(AppId.of(10 + i))).toList();

    double idle = callsADay(List.of());
    callsADay(apps);
    double busy = callsADay(apps);

    assertThat(idle).isBetween(22_500.0, 23_500.0);
    assertThat(busy).isBetween(39_000.0, 41_000.0);
  }

  @Test
  void revocationTakesNoLongerThanTheLifetimeOfAPermissionAndTheConfirmations() {
    start(1);
    AppClient app = cluster.app();
    for (int minute = 0; minute < 10; minute++) {
      cluster.pass(MINUTE);
      assertThat(derive(app, minute)).isEqualTo(200);
    }

    cluster.nodes().chain().unverify(app.tee().wallet());
    cluster.pass(SimulatedChain.BLOCK.multipliedBy(1 + setting("CHAIN_CONFIRMATIONS")));
    cluster.pass(Duration.ofSeconds(setting("REGISTRY_CACHE_TTL_SECONDS")));

    assertThat(IntStream.range(0, NODES).map(node -> derive(app, node))).containsOnly(403);
  }

  @Test
  void appIsServedAtEveryNodeThroughAnOutage() {
    start(1);
    AppClient app = cluster.app();
    assertThat(derive(app, 0)).isEqualTo(200);
    cluster.pass(MINUTE.multipliedBy(7));

    cluster.nodes().provider(1).silence(cluster.nodes().now() + Duration.ofHours(1).toNanos());

    for (int call = 0; call < 60; call++) {
      cluster.pass(Duration.ofSeconds(10));
      assertThat(derive(app, call)).as("call %d", call).isEqualTo(200);
    }
  }

  private void start(int providers) {
    settings.putAll(ChainTiming.forPublicChain(SimulatedChain.BLOCK, providers));
    settings.put("KMS_CHAIN_GRACE_SECONDS", "3600");
    startWithProviders(providers);
  }

  private void startWithProviders(int providers) {
    settings.put(
        "NODE_URL",
        IntStream.rangeClosed(1, providers)
            .mapToObj(number -> "http://chain-" + number + ":8545")
            .collect(Collectors.joining(",")));
    cluster = new ChangingCluster(1, NODES, settings);
    // The worst case, as on a fast chain: the providers never have the same newest block.
    IntStream.range(0, providers).forEach(i -> cluster.nodes().provider(i + 1).lag(i));
    cluster.pass(MINUTE.multipliedBy(5));
  }

  /** Returns one node's calls to the first provider, while each app calls once a minute. */
  private double callsADay(List<AppClient> apps) {
    SimulatedProvider provider = cluster.nodes().provider(1);
    long calls = provider.calls();
    long start = cluster.nodes().now();
    for (int minute = 0; minute < MINUTES; minute++) {
      cluster.pass(MINUTE);
      for (AppClient app : apps) {
        assertThat(derive(app, minute)).isEqualTo(200);
      }
    }
    double days = (double) (cluster.nodes().now() - start) / Duration.ofDays(1).toNanos();
    return (provider.calls() - calls) / days / NODES;
  }

  private int derive(AppClient app, int turn) {
    Machine node = cluster.machines().get(turn % NODES);
    return cluster
        .nodes()
        .within(
            app.process(),
            () ->
                app.call(
                    node,
                    "POST",
                    "/kms/derive",
                    JsonNodeFactory.instance.objectNode().put("path", "a")))
        .status();
  }

  private long setting(String name) {
    return Long.parseLong(settings.get(name));
  }
}
