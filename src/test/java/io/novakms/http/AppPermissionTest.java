package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.auth.CallerKind;
import io.novakms.model.AppId;
import io.novakms.node.GateState;
import io.novakms.registry.AppCaller;
import io.novakms.registry.rpc.ChainException;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Whom the registry lets in, and how soon its word counts. */
class AppPermissionTest extends ServedApp {
  private static final Duration TTL = Duration.ofSeconds(60);

  @Test
  void whoIsNotRegisteredIsForbidden() {
    Exchange refused = stranger().get(DATA);

    assertRefused(refused, 403, "forbidden");
    assertThat(refused.answer().headers())
        .doesNotContainKeys("x-kms-next-nonce", "x-kms-response-signature");
  }

  @Test
  void revocationIsEffectiveWithinOneTtl() {
    storeThere();
    assertOk(app.get(DATA));
    node.registry.remove(app.wallet());
    later(TTL);

    for (AppRoute route : AppRoute.all().toList()) {
      assertRefused(route.send(app), 403, "forbidden");
    }
    assertThat(recordsOf(node.store).get(APP, "there")).isPresent();
    assertThat(recordsOf(node.store).get(APP, "k")).isEmpty();
  }

  @Test
  void instanceThatWasGivenToAnotherAppLosesTheFirst() {
    write("k", "of the first");
    node.registry.put(app.wallet(), () -> app.caller().instanceOf(AppId.of(50)));
    later(TTL);

    JsonNode list = app.read(DATA);
    assertThat(list.path("app_id").intValue()).isEqualTo(50);
    assertThat(list.path("count").intValue()).isZero();
    assertRefused(app.get(DATA + "/k"), 404, "not_found");
  }

  @Test
  void newEnvelopeKeyCountsOnceThePermissionWasReadAnew() {
    TestCaller renewed = new TestCaller(CallerKind.APP, node);
    write("k", "1");
    node.registry.put(
        app.wallet(), () -> new AppCaller(APP, BigInteger.ONE, renewed.publicKey(), app.wallet()));
    later(TTL);
    Exchange old = app.send("POST", DERIVE, "{\"path\": \"p\"}");
    Exchange read = app.get(DATA);

    assertRefused(old, 403, "forbidden");
    // The answer is for the new key, so the old one does not open it.
    assertOk(read);
    assertThat(renewed.open(read.answer().body()).path("count").intValue()).isEqualTo(1);
  }

  @Test
  void permissionAtHandIsServedWhateverTheChainDoes() {
    app.get(DATA);
    registryThrows(new ChainException("the chain at 10.1.2.3 is away", null));
    later(TTL.multipliedBy(3).dividedBy(4));

    assertOk(app.get(DATA));
    assertThat(node.readings).hasValue(2);
    later(TTL.dividedBy(4));
    Answer refused = app.get(DATA).answer();
    assertRefused(refused, 503, "service_unavailable");
    assertThat(refused.body()).doesNotContain("10.1.2.3");
  }

  @Test
  void registryThatHangsIsNotWaitedForLongAndHoldsUpNoKnownApp() {
    CountDownLatch answers = new CountDownLatch(1);
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      TestNode slow = new TestNode(TestSettings.with(Map.of()), time, time, threads);
      slow.heart.open();
      await().until(() -> slow.heart.gate().state() instanceof GateState.Serving);
      RawHttp client = server.serve(slow);
      TestApp known = new TestApp(slow, client, APP);
      TestApp unknown = new TestApp(slow, client, AppId.of(50));
      known.read(DATA);
      slow.registry.replaceAll((wallet, record) -> () -> hang(answers, record));

      assertRefused(unknown.get(DATA), 503, "service_unavailable");
      time.advance(TTL.multipliedBy(3).dividedBy(4));
      slow.heart.open();
      await().until(() -> slow.heart.gate().state() instanceof GateState.Serving);
      // A refresh begins once the first reading is overdue, and hangs, too.
      for (int i = 0; i < 3; i++) {
        assertThat(known.read(DATA).path("app_id").intValue()).isEqualTo(49);
      }
      await().untilAsserted(() -> assertThat(slow.readings).hasValue(3));

      answers.countDown();
      await().until(() -> unknown.get(DATA).answer().status() == 200);
    } finally {
      answers.countDown();
      threads.shutdownNow();
    }
  }

  @Test
  void faultOfTheRegistryTellsNothing() {
    registryThrows(new IllegalStateException("what nobody may read"));
    Answer fault = app.get(DATA).answer();

    assertRefused(fault, 500, "internal_error");
    assertThat(fault.body()).doesNotContain("nobody");
  }

  private void registryThrows(RuntimeException fault) {
    node.registry.put(
        app.wallet(),
        () -> {
          throw fault;
        });
  }

  private static AppCaller hang(CountDownLatch answers, Supplier<AppCaller> record) {
    try {
      answers.await();
      return record.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ChainException("interrupted", e);
    }
  }
}
