package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.hostile.Attack;
import io.novakms.hostile.HostileClient;
import io.novakms.http.exchange.BusyAddress;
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

  private static void assertServed(TestApp app) {
    app.forgetNonce();
    RawHttp.Answer answer = app.get(DATA).answer();
    assertThat(answer.status()).as("%s", answer).isEqualTo(200);
  }

  @Tag("ci")
  @ParameterizedTest
  @ValueSource(strings = {"", "10.0.0.1", "127.0.0.1"})
  void tenAppsWithoutTheFrontsHeaderEachHaveTheirOwnLimit(String proxies) {
    enclave(Map.of("KMS_TRUSTED_PROXIES", proxies));
    List<TestApp> apps = apps(i -> http);

    for (int i = 1; i < PER_MINUTE; i++) {
      assertThat(apps).allSatisfy(SharedAddressTest::assertServed);
    }
    assertThat(IntStream.range(0, PER_MINUTE).map(i -> status(apps.get(0)))).contains(429);
    assertThat(apps.subList(1, APPS)).allSatisfy(SharedAddressTest::assertServed);
    assertThat(http.send("GET", "/status").status()).isEqualTo(200);
    assertThat(http.send("GET", "/status").status()).isEqualTo(200);
  }

  @Test
  void tenAppsWithTheFrontsHeaderAreTenClients() {
    enclave(Map.of());
    List<TestApp> apps = apps(i -> http.with("X-Forwarded-For: 192.0.2." + i));

    for (int i = 0; i < NONCES_PER_MINUTE; i++) {
      assertThat(apps).allSatisfy(SharedAddressTest::assertServed);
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
    assertThat(apps).allSatisfy(SharedAddressTest::assertServed);
    int before = node.readings.get();
    int refused = 0;
    for (int i = 0; i < 3 * PER_MINUTE; i++) {
      TestApp stranger = new TestApp(new TestCaller(CallerKind.APP, node), http);
      refused += status(stranger) == 429 ? 1 : 0;
    }

    // Ten look-ups were the apps' own: strangers cause no more than the rest of one client's.
    assertThat(refused).isEqualTo(2 * PER_MINUTE + APPS);
    assertThat(node.readings.get() - before).isEqualTo(PER_MINUTE - APPS);
    assertThat(apps).allSatisfy(SharedAddressTest::assertServed);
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

      assertThat(apps).allSatisfy(SharedAddressTest::assertServed);
      assertThat(bodies.isUnderWay() && answers.isUnderWay()).isTrue();
    }
  }

  @Test
  void appIsServedWhileRequestsThatCannotBeEndedHoldItsAddressesMemory() {
    enclave(Map.of());
    http = server.serve(node, BusyAddress.budget());
    TestApp app = new TestApp(node, http, AppId.of(49));
    String value = "v".repeat(20_000);

    assertServed(app);
    app.call("PUT", DATA, TestApp.value("long", value));

    assertThat(TestApp.text(app.read(DATA + "/long"))).isEqualTo(value);
    assertRefused(http.send("GET", "/openapi.json"), 429, "rate_limited");
  }

  @Test
  void requestsThatProveNothingTakeNothingFromAnApp() {
    enclave(Map.of());
    TestApp app = new TestApp(node, http, AppId.of(49));
    for (int i = 0; i < 3 * PER_MINUTE; i++) {
      assertRefused(http.send("GET", DATA), 403, "unauthorized");
    }

    assertServed(app);
    assertThat(node.readings).hasValue(1);
  }
}
