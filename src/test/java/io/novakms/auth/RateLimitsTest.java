package io.novakms.auth;

import static io.novakms.auth.Clients.client;
import static io.novakms.auth.Clients.passed;
import static io.novakms.auth.Clients.shared;
import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestSettings;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RateLimitsTest {
  private static final ClientAddress EVERYBODY = shared("127.0.0.1");
  private static final String WEIGHTS = "can count as several requests";

  private final ManualTicker ticker = new ManualTicker();
  private final RateLimits limits =
      RateLimits.of(TestSettings.with(Map.of("RATE_LIMIT_PER_MINUTE", "5")), ticker);

  @Test
  void addressThatIsSharedHasNoLimitOfItsOwn() {
    assertThat(passed(20, () -> limits.requests().check(EVERYBODY))).isEqualTo(20);
    assertThat(limits.requests().refused()).isZero();
  }

  @Test
  void knownCallersAtASharedAddressHaveALimitEach() {
    limits.known().add(wallet(1));
    limits.known().add(wallet(2));

    assertThat(passed(20, () -> limits.checkProven(EVERYBODY, wallet(1)))).isEqualTo(5);
    assertThat(passed(20, () -> limits.checkProven(EVERYBODY, wallet(2)))).isEqualTo(5);
  }

  @Test
  void othersAtASharedAddressHaveOneLimitTogetherHoweverManyWalletsTheyMakeUp() {
    limits.known().add(wallet(0));
    int passed = 0;
    for (int i = 1; i <= 20; i++) {
      Wallet wallet = wallet(i);
      passed += passed(1, () -> limits.checkProven(EVERYBODY, wallet));
    }

    assertThat(passed).isEqualTo(5);
    assertThat(passed(20, () -> limits.checkProven(EVERYBODY, wallet(0)))).isEqualTo(5);
  }

  @Test
  void callerAtAnAddressOfItsOwnIsLimitedByThatOnly() {
    assertThat(passed(20, () -> limits.checkProven(client("192.0.2.1"), wallet(1)))).isEqualTo(20);
    assertThat(passed(20, () -> limits.requests().checkCaller(client("192.0.2.1"), "a key")))
        .isEqualTo(20);
  }

  @Test
  void proofOfAKnownWalletRefundsTwoNonces() {
    RateLimits standard = RateLimits.of(TestSettings.with(Map.of()), ticker);
    ClientAddress address = client("192.0.2.1");
    Runnable fetchNonce = () -> standard.nonces().check(address);
    standard.known().add(wallet(1));
    passed(1_000, fetchNonce);

    standard.checkInstance(address, wallet(1));

    assertThat(passed(20, fetchNonce)).isEqualTo(2);
  }

  @Test
  void changedRateRefillsNoBucketAndAppliesFromThenOn() {
    Runnable request = () -> limits.requests().check(client("192.0.2.1"));
    assertThat(passed(4, request)).isEqualTo(4);

    limits.follow(TestSettings.with(Map.of("RATE_LIMIT_PER_MINUTE", "600")));
    assertThat(passed(20, request)).isOne();
    limits.follow(TestSettings.with(Map.of("RATE_LIMIT_PER_MINUTE", "60")));
    ticker.advance(Duration.ofSeconds(10));

    assertThat(passed(20, request)).isEqualTo(10);
  }

  @Test
  void publicRoutesFollowTheirOwnRate() {
    limits.follow(TestSettings.with(Map.of("PUBLIC_RATE_LIMIT_PER_MINUTE", "3")));

    assertThat(passed(20, () -> limits.looks().check(client("192.0.2.1")))).isEqualTo(3);
  }

  @Test
  void limitThatTheOperatorHasSetReplacesThoseOfWallets() {
    ClientAddress address = client("192.0.2.1");

    limits.charge(wallet(1), 6_000, 6_000);
    assertThat(passed(200, () -> limits.checkUnregistered(address, wallet(2)))).isEqualTo(200);
    assertThat(passed(7_000, () -> limits.checkRegistered(address, wallet(3)))).isEqualTo(7_000);

    limits.follow(TestSettings.with(Map.of()));
    assertThat(passed(1, () -> limits.checkRegistered(address, wallet(1)))).isOne();
  }

  @Test
  void appKeepsItsEmptyBucketAcrossAnExceptionAndATimeWithoutLimit() {
    Runnable request = () -> limits.checkApp(AppId.of(7), 1, 1);
    limits.follow(TestSettings.with(Map.of("KMS_APP_RATE_LIMIT_PER_MINUTE", "3")));
    assertThat(passed(20, request)).isEqualTo(3);

    limits.follow(TestSettings.with(Map.of()));
    assertThat(passed(20, request)).isEqualTo(20);
    limits.follow(TestSettings.with(Map.of("KMS_APP_RATE_EXCEPTIONS", "7=9")));

    assertThat(passed(20, request)).isZero();
  }

  @Test
  void refusalAfterLargeResponsesNamesTheWeightsAndTheStep() {
    RateLimits standard = RateLimits.of(TestSettings.with(Map.of()), ticker);
    standard.charge(wallet(1), 6_000, 0);

    assertThatThrownBy(() -> standard.checkRegistered(EVERYBODY, wallet(1)))
        .hasMessageContainingAll(
            "try again in 1 s",
            WEIGHTS,
            "more instances or nodes",
            "RATE_LIMIT_PER_MINUTE above 6000");
  }

  @Test
  void debtOfSeveralMinutesIsNotForgottenWhileTheWalletIsIdle() {
    RateLimits standard = RateLimits.of(TestSettings.with(Map.of()), ticker);
    standard.charge(wallet(1), 0, 4 * 6_000);

    ticker.advance(Duration.ofMinutes(2));

    assertThatThrownBy(() -> standard.checkRegistered(EVERYBODY, wallet(1)))
        .hasMessageContaining("try again in 61 s");
  }

  @Test
  void refusalByALimitOfTheOperatorNamesTheWeightsAndItsSetting() {
    ClientAddress address = client("192.0.2.1");
    limits.checkCost(address, wallet(1), 5);
    limits.follow(
        TestSettings.with(Map.of("RATE_LIMIT_PER_MINUTE", "5", "KMS_APP_RATE_EXCEPTIONS", "7=3")));
    limits.checkApp(AppId.of(7), 3, 3);

    assertThatThrownBy(() -> limits.checkCost(address, wallet(1), 3))
        .hasMessageContainingAll(WEIGHTS, "higher RATE_LIMIT_PER_MINUTE");
    assertThatThrownBy(() -> limits.checkApp(AppId.of(7), 1, 1))
        .hasMessageContainingAll(WEIGHTS, "KMS_APP_RATE_LIMIT_PER_MINUTE");
  }

  @Test
  void refusalOfANonceNamesNoLimitOfRequests() {
    Runnable fetchNonce = () -> limits.nonces().check(client("192.0.2.1"));
    passed(1_000, fetchNonce);

    assertThatThrownBy(fetchNonce::run).hasMessageNotContaining("RATE_LIMIT_PER_MINUTE");
  }

  @Test
  void removedOperatorIsNoLongerKnown() {
    limits.follow(TestSettings.with(Map.of("KMS_OPERATORS", wallet(1).address())));
    assertThat(limits.known().contains(wallet(1))).isTrue();

    limits.follow(TestSettings.with(Map.of()));
    assertThat(limits.known().contains(wallet(1))).isFalse();
  }

  @Test
  void callerIsKnownForADay() {
    limits.known().add(wallet(1));
    ticker.advance(Duration.ofHours(23));
    assertThat(limits.known().contains(wallet(1))).isTrue();
    ticker.advance(Duration.ofHours(2));

    assertThat(limits.known().contains(wallet(1))).isFalse();
  }
}
