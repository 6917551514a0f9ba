package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.novakms.crypto.StrictJson;
import io.novakms.metrics.RecentRequests.Totals;
import io.novakms.model.AppId;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The limits and the load of whole apps. Time stands still unless a test moves it. */
class AppLimitsRouteTest extends ServedApp {
  private static final String LIMIT = "KMS_APP_RATE_LIMIT_PER_MINUTE";

  @Test
  void instancesShareTheirAppsLimitWhichRefillsAndSparesOtherApps() {
    restart(Map.of(LIMIT, "6"));
    assertThat(served(app, 4) + served(instanceOf(APP), 4)).isEqualTo(6);

    Exchange refused = app.get(DATA);

    assertRefused(refused, 429, "rate_limited", "instances of this app");
    assertThat(StrictJson.object(refused.answer().body()).has("sealed")).isTrue();
    assertThat(served(instanceOf(AppId.of(7)), 8)).isEqualTo(6);
    assertThat(metrics().value("nova_kms_rate_limited_total", "limit", "requests")).isEqualTo(5);
    later(Duration.ofSeconds(Long.parseLong(refused.answer().header("Retry-After"))));
    assertThat(served(app, 2)).isEqualTo(1);
  }

  @Test
  void exceptionRaisesOrLowersTheLimitOfOneApp() {
    restart(Map.of(LIMIT, "3", "KMS_APP_RATE_EXCEPTIONS", "7=5,8=1"));

    assertThat(IntStream.of(7, 8, 9).map(id -> served(instanceOf(AppId.of(id)), 6)))
        .containsExactly(5, 1, 3);
  }

  @Test
  void exceptionAloneLimitsOnlyItsAppEvenBesideALimitPerAddress() {
    restart(Map.of("KMS_APP_RATE_EXCEPTIONS", "7=2", "RATE_LIMIT_PER_MINUTE", "100"));

    assertThat(served(instanceOf(AppId.of(7)), 6)).isEqualTo(2);
    assertThat(served(app, 6)).isEqualTo(6);
  }

  @Test
  void batchCountsByItsOperationsForTheLimitAndForTheLoad() {
    restart(Map.of(LIMIT, "5"));
    ObjectNode batch = TestApp.object();
    ArrayNode operations = batch.putArray("operations");
    IntStream.range(0, 100)
        .forEach(i -> operations.addObject().put("op", "derive").put("path", "p"));

    assertOk(app.send("POST", "/kms/batch", batch));
    assertRefused(app.send("POST", "/kms/batch", batch), 429, "rate_limited");

    assertThat(node.metrics.appLoads().totals()).containsExactly(entry(APP, new Totals(4, 1, 0)));
  }

  @Test
  void exceptionRaisesOrLowersTheQuotaOfOneAppAndLoadsAreCountedApart() {
    restart(
        Map.of(
            "MAX_APP_STORAGE_BYTES", "2000",
            "MAX_KV_VALUE_SIZE_BYTES", "1000",
            "KMS_APP_STORAGE_EXCEPTIONS", "7=4000,8=500"));
    TestApp large = instanceOf(AppId.of(7));

    assertOk(put(TestApp.value("a", new byte[1000])));
    assertRefused(put(TestApp.value("b", new byte[1000])), 507, "storage_full", "2000 bytes");
    assertOk(large.send("PUT", DATA, TestApp.value("a", new byte[1000])));
    assertOk(large.send("PUT", DATA, TestApp.value("b", new byte[1000])));
    assertRefused(large.get(DATA + "/c"), 404, "not_found");
    assertRefused(large.send("PUT", DATA, TestApp.object()), 400, "bad_request");
    Exchange small = instanceOf(AppId.of(8)).send("PUT", DATA, TestApp.value("a", new byte[1000]));
    assertRefused(small, 507, "storage_full", "500 bytes");
    stranger().get(DATA);

    assertThat(node.metrics.appLoads().totals())
        .containsOnly(
            entry(APP, new Totals(2, 0, 1)),
            entry(AppId.of(7), new Totals(4, 1, 0)),
            entry(AppId.of(8), new Totals(1, 0, 1)));
  }

  private TestApp instanceOf(AppId id) {
    return new TestApp(node, http, id);
  }

  private static int served(TestApp instance, int requests) {
    return (int)
        IntStream.range(0, requests)
            .filter(i -> instance.get(DATA).answer().status() == 200)
            .count();
  }
}
