package io.novakms.cluster;

import static io.novakms.cluster.Clusters.awaitClosed;
import static io.novakms.cluster.Clusters.awaitServing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodeContact;
import io.novakms.model.Reason;
import io.novakms.monitoring.Expressions;
import io.novakms.monitoring.MetricsTable;
import io.novakms.registry.InstanceStatus;
import io.novakms.testing.Exposition;
import io.novakms.testing.JvmProcess;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/**
 * Holds the alert rules, the dashboard and the table of metrics against what a real node shows,
 * after everything has happened to it that some of its series wait for.
 */
interface MonitoringContract {
  /** What an app may store on the nodes. */
  int LIMIT = 1 << 17;

  /** Nodes that serve. */
  Devnet devnet();

  @Test
  default void everyMetricAndLabelOfAlertsDashboardAndTableIsShownByTheNode() throws Exception {
    Exposition seen = letThingsHappenAndScrape();

    assertThat(Expressions.ofAlerts().faultsAgainst(seen)).isEmpty();
    assertThat(Expressions.ofDashboard().faultsAgainst(seen)).isEmpty();
    assertThat(MetricsTable.expected().differencesFrom(seen)).isEmpty();
  }

  private Exposition letThingsHappenAndScrape() throws IOException, InterruptedException {
    DevnetNode watched = devnet().nodes().get(0);
    AppKeys keys = AppKeys.of(devnet().addApp("watched").identity());
    AppHttp http = AppHttp.trusting(devnet().certificateAuthority(), Clusters.DEADLINE);
    AppClient app = new AppClient(keys, NodeContact.of(watched), http);
    AppClient elsewhere = new AppClient(keys, NodeContact.of(devnet().nodes().get(1)), http);

    app.derive("wallet", "", 32);
    app.put("small", new byte[16], 0);
    assertRefused(507, () -> app.put("large", new byte[LIMIT], 0));
    await().atMost(Clusters.DEADLINE).until(() -> elsewhere.get("small").isPresent());
    elsewhere.put("back", new byte[16], 0);
    await().atMost(Clusters.DEADLINE).until(() -> app.get("back").isPresent());
    // What a JVM shows of its collections is there after the first one only.
    new JvmProcess(watched.process().pid()).collectGarbage();

    watched.setStatus(InstanceStatus.STOPPED);
    awaitClosed(watched, Reason.NOT_REGISTERED);
    assertRefused(503, app::keys);
    watched.setStatus(InstanceStatus.ACTIVE);
    awaitServing(watched);
    // The first push after the gate has opened is a moment later.
    return await()
        .atMost(Clusters.DEADLINE)
        .until(
            () -> scrape(watched),
            now ->
                now.has("nova_kms_peer_push_lag_records")
                    && now.has("nova_kms_peer_round_trip_seconds"));
  }

  private static void assertRefused(int status, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            AppCallException.class, e -> assertThat(e.status()).isEqualTo(status));
  }

  private Exposition scrape(DevnetNode node) throws IOException, InterruptedException {
    HttpClient client =
        HttpClient.newBuilder()
            .sslContext(devnet().certificateAuthority().trustingContext())
            .connectTimeout(Clusters.DEADLINE)
            .build();
    HttpResponse<String> answer =
        client.send(
            HttpRequest.newBuilder(node.url().resolve("/prometheus"))
                .timeout(Clusters.DEADLINE)
                .build(),
            BodyHandlers.ofString());
    assertThat(answer.statusCode()).isEqualTo(200);
    Files.writeString(devnet().file().resolveSibling("scrape.txt"), answer.body());
    return Exposition.text(answer.body());
  }
}
