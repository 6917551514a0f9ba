package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.hostile.Attack;
import io.novakms.hostile.HostileClient;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.model.AppId;
import io.novakms.testing.RawHttp;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestCaller;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients behind one address, as in an enclave, where each comes from loopback. */
class SharedAddressTest extends ServedNode {
  private static final int CONNECTIONS = 70;
  private static final int APPS = 10;
  private static final int PER_MINUTE = 12;
  private static final int NONCES_PER_MINUTE = 3;

  /** As a platform starts the node: nothing is said of a front. */
  private void enclave(Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("IN_ENCLAVE", "true");
    all.put("RATE_LIMIT_PER_MINUTE", Integer.toString(PER_MINUTE));
    all.put("NONCE_RATE_LIMIT_PER_MINUTE", Integer.toString(NONCES_PER_MINUTE));
    all.put("PUBLIC_RATE_LIMIT_PER_MINUTE", "1");
    serve(all);
    node.heart.open();
  }

  private List<TestApp> apps(IntFunction<RawHttp> client) {
    return IntStream.range(0, APPS)
        .mapToObj(i -> new TestApp(node, client.apply(i), AppId.of(100 + i)))
        .toList();
  }

  /** As the deployed runtime's client does: a fresh nonce for each request. */
  private static int status(TestApp app) {
    app.forgetNonce();
    return app.get(DATA).answer().status();
  }

  @Tag("ci")
  @ParameterizedTest
  @ValueSource(strings = {"", "10.0.0.1", "127.0.0.1"})
  void tenAppsWithoutTheFrontsHeaderEachHaveTheirOwnLimit(String proxies) {
    enclave(Map.of("KMS_TRUSTED_PROXIES", proxies));
    List<TestApp> apps = apps(i -> http);

    for (int i = 1; i < PER_MINUTE; i++) {
      assertThat(apps).allMatch(app -> status(app) == 200);
    }
    assertThat(IntStream.range(0, PER_MINUTE).map(i -> status(apps.get(0)))).contains(429);
    assertThat(apps.subList(1, APPS)).allMatch(app -> status(app) == 200);
    assertThat(http.send("GET", "/status").status()).isEqualTo(200);
    assertThat(http.send("GET", "/status").status()).isEqualTo(200);
  }

  @Test
  void tenAppsWithTheFrontsHeaderAreTenClients() {
    enclave(Map.of());
    List<TestApp> apps = apps(i -> http.with("X-Forwarded-For: 192.0.2." + i));

    for (int i = 0; i < NONCES_PER_MINUTE; i++) {
      assertThat(apps).allMatch(app -> status(app) == 200);
    }
    RawHttp first = http.with("X-Forwarded-For: 192.0.2.0");
    assertRefused(first.send("GET", "/nonce"), 429, "rate_limited");
    assertThat(first.send("GET", "/status").status()).isEqualTo(200);
    assertRefused(first.send("GET", "/status"), 429, "rate_limited");
  }

  @Test
  void strangersWithWalletsOfTheirOwnShutOutNobodyWhoIsKnown() {
    enclave(Map.of());
    List<TestApp> apps = apps(i -> http);
    assertThat(apps).allMatch(app -> status(app) == 200);
    int before = node.readings.get();
    int refused = 0;
    for (int i = 0; i < 3 * PER_MINUTE; i++) {
      TestApp stranger = new TestApp(new TestCaller(CallerKind.APP, node), http);
      refused += status(stranger) == 429 ? 1 : 0;
    }

    // Ten look-ups were the apps' own: strangers cause no more than the rest of one client's.
    assertThat(refused).isEqualTo(2 * PER_MINUTE + APPS);
    assertThat(node.readings.get() - before).isEqualTo(PER_MINUTE - APPS);
    assertThat(apps).allMatch(app -> status(app) == 200);
  }

  /** Where the address had a share as others have, all these would hold it for an hour. */
  @Test
  void appsAreAnsweredBesideSlowConnectionsFromTheirAddress() {
    enclave(Map.of("KMS_BODY_TIMEOUT_SECONDS", "3600", "KMS_ANSWER_TIMEOUT_SECONDS", "3600"));
    http = server.serve(node, new MemoryBudget(16 << 20));
    HostileClient stranger = new HostileClient(http.base(), null, "127.0.0.1");
    try (Attack bodies = stranger.slowBodies(CONNECTIONS);
        Attack answers = stranger.unread(CONNECTIONS, 16)) {
      List<TestApp> apps = apps(i -> http);

      assertThat(apps).allMatch(app -> status(app) == 200);
      assertThat(bodies.isUnderWay() && answers.isUnderWay()).isTrue();
    }
  }

  @Test
  void requestsThatProveNothingTakeNothingFromAnApp() {
    enclave(Map.of());
    TestApp app = new TestApp(node, http, AppId.of(49));
    for (int i = 0; i < 3 * PER_MINUTE; i++) {
      assertRefused(http.send("GET", DATA), 403, "unauthorized");
    }

    assertThat(status(app)).isEqualTo(200);
    assertThat(node.readings).hasValue(1);
  }
}
