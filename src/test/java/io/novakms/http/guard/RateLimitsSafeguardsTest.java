package io.novakms.http.guard;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.auth.RateLimitedException;
import io.novakms.auth.RateLimiter;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.TestCaller;
import io.novakms.testing.WalletCount;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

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
  @CsvSource({"false, '', 0", "true, '', 0", "false, 120, 2"})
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
    "false, false, UNAVAILABLE, 3",
    "false, true, UNAVAILABLE, 3"
  })
  void walletThatIsNotAdmittedTakesNoRequestFromItsNeighbours(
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
    assertThat(chargedToAddress()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unknownWalletCountsOnceUntilItIsAdmitted(boolean isShared) {
    start(isShared, "");
    TestCaller unregistered = guarded.newCaller(CallerKind.APP);

    assertOk(guarded.asApp(guarded.newInstance()));
    guarded.asApp(unregistered);
    guarded.asApp(unregistered);

    assertThat(takeAllUnknown()).isEqualTo(PER_ADDRESS - 1);
  }

  @Test
  void unknownWalletCountsAgainAfterAMinute() {
    start(false, "");
    TestCaller unregistered = guarded.newCaller(CallerKind.APP);
    guarded.asApp(unregistered);
    guarded.time.advance(Duration.ofMinutes(1));
    guarded.node.heart.open();

    guarded.asApp(unregistered);

    assertThat(takeAllUnknown()).isEqualTo(PER_ADDRESS - 1);
  }

  @Test
  void unknownWalletsOverTheirLimitCauseNoLookupAndLockOutNoKnownOne() {
    start(false, "");
    takeAllUnknown();

    assertStatus(guarded.asApp(guarded.newInstance()), 429, "does not know yet");

    assertThat(guarded.node.readings).hasValue(0);
    assertThat(chargedToAddress()).isZero();
  }

  @Test
  void revokedWalletAtASharedAddressCannotRefillTheLimitOfUnknownWallets() {
    start(true, "");
    TestCaller revoked = guarded.newCaller(CallerKind.APP);
    guarded.node.limits.known().add(revoked.wallet());
    takeAllUnknown();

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
    takeAllUnknown();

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
  void requestAndResponseOfAnAdminCountByTheirSize() {
    start(false, "");
    TestCaller admin = guarded.newCaller(CallerKind.PERSON);
    ObjectNode many = object();
    IntStream.range(0, 2_000).forEach(many.putArray("numbers")::add);

    assertOk(guarded.asAdmin(admin, many, request -> many));

    assertThat(WalletCount.of(guarded.node.limits, admin.wallet())).isEqualTo(5);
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

  /** Uses up the address's limit of unknown wallets, and returns how many were left. */
  private int takeAllUnknown() {
    for (int taken = 0; taken <= PER_ADDRESS; taken++) {
      try {
        guarded.node.limits.checkInstance(
            guarded.client(), Wallet.parse("0x%040x".formatted(1_000 + taken)));
      } catch (RateLimitedException e) {
        return taken;
      }
    }
    throw new AssertionError("unknown wallets have no limit");
  }

  /** Uses up the limit of the address, and returns how many requests were left. */
  private long takeAll(RateLimiter limiter) {
    return IntStream.range(0, PER_ADDRESS).filter(i -> limiter.admits(guarded.client())).count();
  }
}
