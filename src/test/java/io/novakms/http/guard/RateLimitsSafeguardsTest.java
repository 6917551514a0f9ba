package io.novakms.http.guard;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.auth.RateLimiter;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.TestCaller;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which rate limits the guard charges for a request. Time stands still unless a test moves it. */
class RateLimitsSafeguardsTest {
  private static final int PER_ADDRESS = 120;
  private static final Map<String, String> SHARED =
      Map.of("KMS_TRUSTED_PROXIES", GuardedNode.ADDRESS);

  private GuardedNode guarded;

  @ParameterizedTest
  @CsvSource({"false, '', 2", "true, '', 0", "false, 120, 0"})
  void proofRefundsTwoNoncesOnlyToAnUnsharedAddressWithTheDefaultLimits(
      boolean isShared, String rate, int refund) {
    start(isShared, rate);
    takeAll(guarded.node.limits.nonces());

    assertOk(guarded.asApp(guarded.newInstance()));

    assertThat(takeAll(guarded.node.limits.nonces())).isEqualTo(refund);
  }

  @ParameterizedTest
  @CsvSource({"false, '', 0", "true, '', 1", "false, 120, 2"})
  void twoRequestsOfARegisteredWalletAreChargedToItsAddressAsConfigured(
      boolean isShared, String rate, int charged) {
    start(isShared, rate);
    TestCaller app = guarded.newInstance();

    assertOk(guarded.asApp(app));
    assertOk(guarded.asApp(app));

    assertThat(chargedToAddress()).isEqualTo(charged);
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, UNAUTHORIZED, 1",
    "false, true, FORBIDDEN, 1",
    "true, false, FORBIDDEN, 1",
    "false, false, UNAVAILABLE, 3"
  })
  void refusedWalletCostsItsAddressOneRequestForEachLookup(
      boolean isShared, boolean isKnown, Kind registryError, int lookups) {
    start(isShared, "");
    TestCaller app = guarded.newCaller(CallerKind.APP);
    guarded.node.registry.put(
        app.wallet(),
        () -> {
          throw new KmsException(registryError, "no permission");
        });
    if (isKnown) {
      guarded.node.limits.known().add(app.wallet());
    }

    IntStream.range(0, 3).forEach(i -> guarded.asApp(app));

    assertThat(guarded.node.readings).hasValue(lookups);
    assertThat(chargedToAddress()).isEqualTo(lookups);
  }

  @ParameterizedTest
  @CsvSource({"2, 2", "60, 10"})
  void refusalIsChargedAgainOnceItIsNoLongerCached(String ttl, int cachedSeconds) {
    guarded = new GuardedNode(Map.of("REGISTRY_CACHE_TTL_SECONDS", ttl));
    TestCaller unregistered = guarded.newCaller(CallerKind.APP);
    guarded.asApp(unregistered);
    guarded.time.advance(Duration.ofSeconds(cachedSeconds));

    guarded.asApp(unregistered);

    assertThat(chargedToAddress()).isOne();
  }

  @Test
  void revokedWalletAtASharedAddressCannotRefillTheLimitOfUnknownWallets() {
    start(true, "");
    TestCaller revoked = guarded.newCaller(CallerKind.APP);
    guarded.node.limits.known().add(revoked.wallet());
    takeAll(guarded.node.limits.requests());

    assertStatus(guarded.asApp(revoked), 403, "forbidden");
    assertStatus(guarded.asApp(revoked), 403, "forbidden");

    assertStatus(guarded.asApp(guarded.newInstance()), 429, "does not know yet");
  }

  @ParameterizedTest
  @CsvSource({"23, 200", "24, 429"})
  void walletIsExemptFromTheLimitOfUnknownWalletsForADay(int idleHours, int status) {
    start(true, "");
    TestCaller app = guarded.newInstance();
    assertOk(guarded.asApp(app));

    guarded.time.advance(Duration.ofHours(idleHours));
    guarded.node.heart.open();
    takeAll(guarded.node.limits.requests());

    assertThat(guarded.asApp(app).status()).isEqualTo(status);
  }

  @Test
  void walletThatIgnoresItsLimitGetsRefusalsThatAreNotSealed() {
    start(false, "");
    TestCaller app = guarded.newInstance();
    guarded.node.limits.known().add(app.wallet());
    IntStream.range(1, 12_000)
        .forEach(i -> guarded.node.limits.checkProven(guarded.client(), app.wallet()));

    assertOk(guarded.asApp(app));
    assertThat(guarded.asApp(app).body()).contains("rate_limited").doesNotContain("sealed");
  }

  @Test
  void instancesShareTheLimitOfTheirApp() {
    guarded = new GuardedNode(Map.of("KMS_APP_RATE_LIMIT_PER_MINUTE", "3"));

    assertOk(
        guarded.asApp(
            guarded.newInstance(),
            object(),
            request -> {
              request.countAs(3);
              return object();
            }));

    assertStatus(guarded.asApp(guarded.newInstance()), 429, "instances of this app");
  }

  @Test
  void refusedWalletHasItsOwnLimit() {
    start(false, "");
    TestCaller unregistered = guarded.newCaller(CallerKind.APP);
    IntStream.range(1, PER_ADDRESS)
        .forEach(
            i -> guarded.node.limits.checkUnregistered(guarded.client(), unregistered.wallet()));

    assertStatus(guarded.asApp(unregistered), 403, "forbidden");
    assertStatus(guarded.asApp(unregistered), 429, "registry does not admit");
  }

  @ParameterizedTest
  @CsvSource({"false, '', wallet", "true, 5, caller", "false, 5, address", "false, 1, address"})
  void requestThatCostsMoreThanTheLimitIsServedOnceAndUsesAllOfIt(
      boolean isShared, String rate, String limited) {
    start(isShared, rate);
    TestCaller app = guarded.newInstance();
    guarded.node.limits.known().add(app.wallet());

    assertOk(
        guarded.asApp(
            app,
            object(),
            request -> {
              request.countAs(10_000);
              return object();
            }));

    assertStatus(guarded.asApp(app), 429, "from this " + limited);
  }

  private void start(boolean isShared, String rate) {
    Map<String, String> settings = new HashMap<>(isShared ? SHARED : Map.of());
    if (!rate.isEmpty()) {
      settings.put("RATE_LIMIT_PER_MINUTE", rate);
    }
    guarded = new GuardedNode(settings);
  }

  private long chargedToAddress() {
    return PER_ADDRESS - takeAll(guarded.node.limits.requests());
  }

  /** Uses up the limit of the address, and returns how many requests were left. */
  private long takeAll(RateLimiter limiter) {
    return IntStream.range(0, PER_ADDRESS).filter(i -> limiter.admits(guarded.client())).count();
  }
}
