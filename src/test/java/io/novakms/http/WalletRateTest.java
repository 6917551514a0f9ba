package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.ClientAddress;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AddressBlock;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The default rate limits of registered wallets. Time stands still unless a test moves it. */
class WalletRateTest extends ServedApp {
  private static final int BURST = 6_000;
  private static final ClientAddress ELSEWHERE =
      new ClientAddress(AddressBlock.parseAddress("192.0.2.1"), false);

  @Tag("ci")
  @Test
  void registeredWalletExceedsTheAddressLimitsEvenWithAFreshNonceForEachRequest() {
    for (int i = 0; i < 150; i++) {
      app.forgetNonce();
      assertOk(app.get(DATA));
    }

    // Callers that prove nothing have the same limits as if the app were not there.
    assertThat(IntStream.range(0, 35).filter(i -> http.send("GET", "/nonce").status() == 200))
        .hasSize(30);
    assertThat(IntStream.range(0, 125).filter(i -> http.send("GET", DATA).status() == 403))
        .hasSize(120);
  }

  @Test
  void walletOverItsLimitGetsASealedRefusalAndAHundredMoreRequestsEachSecond() {
    use(BURST - 1);
    assertOk(app.get(DATA));

    Exchange refused = app.get(DATA);

    assertRefused(refused, 429, "rate_limited", "wallet");
    assertThat(refused.answer().header("Retry-After")).isEqualTo("1");
    assertThat(StrictJson.object(refused.answer().body()).has("sealed")).isTrue();
    assertOk(new TestApp(node, http, APP).get(DATA));
    later(Duration.ofSeconds(1));
    use(99);
    assertOk(app.get(DATA));
    assertRefused(app.get(DATA), 429, "rate_limited");
  }

  @Test
  void walletThatIgnoresItsRefusalsStopsCostingCallsToTheTee() {
    assertOk(app.get(DATA));
    for (int i = 0; i < 2 * BURST; i++) {
      node.limits.checkProven(ELSEWHERE, app.wallet());
    }

    Exchange refused = app.get(DATA);

    assertRefused(refused, 429, "rate_limited");
    assertThat(refused.answer().header("X-KMS-Response-Signature")).isNull();
  }

  @Test
  void unregisteredWalletCannotSaveUpNonces() {
    TestApp unregistered = stranger();
    for (int i = 0; i < 30; i++) {
      assertRefused(unregistered.get(DATA), 403, "forbidden");
    }

    assertThat(IntStream.range(0, 35).filter(i -> http.send("GET", "/nonce").status() == 200))
        .hasSize(30);
  }

  @Test
  void limitThatTheOperatorSetAppliesToRegisteredWalletsEvenIfItIsTheDefault() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "120"));

    assertThat(IntStream.range(0, 125).filter(i -> app.get(DATA).answer().status() == 200))
        .hasSize(120);
  }

  @Test
  void largeRequestCountsByItsBytes() {
    use(BURST - 3);

    // In an envelope, the value takes 267 kB.
    assertOk(put(TestApp.value("k", new byte[100_000])));

    assertRefused(app.get(DATA), 429, "rate_limited");
    later(Duration.ofMillis(10));
    assertOk(app.get(DATA));
  }

  @Test
  void largeResponseIsSentAndLeavesADebt() {
    assertOk(put(TestApp.value("k", new byte[300_000])));
    later(Duration.ofSeconds(1));
    use(BURST - 1);

    assertOk(app.get(DATA + "/k"));

    later(Duration.ofMillis(30));
    assertRefused(app.get(DATA), 429, "rate_limited");
    later(Duration.ofMillis(10));
    assertOk(app.get(DATA));
  }

  @Test
  void requestCountsByItsJsonValuesEvenIfItIsRefused() {
    ObjectNode many = TestApp.object();
    IntStream.range(0, 2_000).forEach(many.putArray("path")::add);
    use(BURST - 3);

    assertRefused(app.send("POST", TestApp.DERIVE, many), 400, "bad_request");

    assertRefused(app.get(DATA), 429, "rate_limited");
  }

  @Test
  void limitThatTheOperatorSetDoesNotCountSizes() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "2"));

    assertOk(put(TestApp.value("k", new byte[100_000])));

    assertOk(app.get(DATA));
  }

  private void use(int requests) {
    for (int i = 0; i < requests; i++) {
      node.limits.checkRegistered(ELSEWHERE, app.wallet());
    }
  }
}
