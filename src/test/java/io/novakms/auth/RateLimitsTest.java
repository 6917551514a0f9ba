package io.novakms.auth;

import static io.novakms.auth.Clients.client;
import static io.novakms.auth.Clients.passed;
import static io.novakms.auth.Clients.shared;
import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import io.novakms.testing.ManualTicker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RateLimitsTest {
  private static final ClientAddress EVERYBODY = shared("127.0.0.1");

  private final ManualTicker ticker = new ManualTicker();
  private final RateLimits limits =
      new RateLimits(
          new RateLimiter(5, ticker),
          new RateLimiter(5, ticker),
          new RateLimiter(5, ticker),
          new RateLimiter(5, ticker),
          new KnownCallers(List.of(), ticker),
          Optional.empty(),
          RateLimits.unlimited(ticker).apps());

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
  void callerIsKnownForADay() {
    limits.known().add(wallet(1));
    ticker.advance(Duration.ofHours(23));
    assertThat(limits.known().contains(wallet(1))).isTrue();
    ticker.advance(Duration.ofHours(2));

    assertThat(limits.known().contains(wallet(1))).isFalse();
  }
}
