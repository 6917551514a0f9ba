package io.novakms.registry;

import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The permissions that an authorizer keeps current for an outage of the chain. */
class RecentCallersSafeguardsTest {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final TeePublicKey KEY = TeePublicKey.parse(Structs.TEE_PUBLIC_KEY);

  private final ManualTicker ticker = new ManualTicker();
  private final Map<Wallet, Kind> errors = new HashMap<>();
  private final List<Wallet> lookups = new ArrayList<>();
  private final AppAuthorizer authorizer =
      new AppAuthorizer(
          this::find, TTL, DAY, TTL, () -> 1, ticker, TestParts.scheduler(Runnable::run));
  private final RecentCallers recent = authorizer.recent();

  @Test
  void expiredPermissionIsHonoredOnlyUntilTheEarliestLimit() {
    authorizer.authorize(wallet(1));
    ticker.advance(TTL);
    assertThat(recent.honored(wallet(1))).isEmpty();

    recent.honorUntil(ticker.nanos() + TTL.toNanos());
    recent.honorAtMostUntil(ticker.nanos() + SECOND.toNanos());
    recent.honorAtMostUntil(ticker.nanos() + DAY.toNanos());

    assertThat(recent.honored(wallet(1))).isPresent();
    ticker.advance(SECOND);
    assertThat(recent.honored(wallet(1))).isEmpty();
  }

  @Test
  void completeRenewalEndsTheMembersConfirmation() {
    authorizer.authorize(wallet(1));
    recent.honorUntil(ticker.nanos() + DAY.toNanos());

    recent.renewExpiringWithin(DAY, 0);

    assertThat(recent.honored(wallet(1))).isEmpty();
  }

  @Test
  void allPermissionsAreRenewedOnceOneIsAboutToExpire() {
    authorizer.authorize(wallet(1));
    ticker.advance(TTL.minus(SECOND));
    authorizer.authorize(wallet(2));
    lookups.clear();
    recent.renewExpiringWithin(SECOND, 0);
    assertThat(lookups).isEmpty();

    recent.renewExpiringWithin(SECOND.plusNanos(1), 0);

    assertThat(lookups).containsExactlyInAnyOrder(wallet(1), wallet(2));
    assertThat(recent.validAt(wallet(1), ticker.nanos() + TTL.toNanos() - 1)).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"FORBIDDEN, true", "UNAUTHORIZED, true", "UNAVAILABLE, false"})
  void onlyARefusalRemovesAPermissionAndCompletesTheRenewal(Kind error, boolean isRefusal) {
    long before = ticker.nanos();
    authorizer.authorize(wallet(1));
    authorizer.authorize(wallet(2));
    errors.put(wallet(1), error);
    ticker.advance(SECOND);

    recent.renewExpiringWithin(TTL, 0);

    assertThat(recent.validAt(wallet(1), before).isEmpty()).isEqualTo(isRefusal);
    assertThat(recent.withdrawnAt().isPresent()).isEqualTo(isRefusal);
    assertThat(recent.renewedAt()).isEqualTo(isRefusal ? ticker.nanos() : before);
    assertThat(recent.answeredAt()).hasValue(ticker.nanos());
  }

  @Test
  void walletThatAMemberNamesGetsAPermissionOnlyFromThisNodesReading() {
    errors.putAll(Map.of(wallet(2), Kind.FORBIDDEN, wallet(3), Kind.UNAVAILABLE));
    learn(3, SECOND);
    assertThat(recent.idleTimes()).isEmpty();

    recent.readNamed(0);

    assertThat(recent.idleTimes()).containsExactly(entry(wallet(1), SECOND));
    errors.clear();
    lookups.clear();
    assertThat(recent.hasNamed()).isTrue();
    recent.readNamed(0);
    assertThat(lookups).containsExactly(wallet(3));
    assertThat(recent.hasNamed()).isFalse();
  }

  @Test
  void memberCausesALimitedNumberOfLookups() {
    learn(RecentCallers.MAX + 1, SECOND);

    recent.readNamed(0);

    assertThat(lookups).hasSize(RecentCallers.MAX);
  }

  @Test
  void walletThatHasAPermissionOrWasIdleForADayIsNotLookedUp() {
    authorizer.authorize(wallet(1));
    learn(1, SECOND);
    learn(2, DAY);
    assertThat(recent.hasNamed()).isFalse();

    learn(2, DAY.minus(SECOND));
    ticker.advance(SECOND);
    recent.readNamed(0);

    assertThat(lookups).containsExactly(wallet(1));
  }

  @Test
  void onlyTheFirstPermissionOfAnInstanceIsAnnounced() {
    AtomicInteger arrivals = new AtomicInteger();
    recent.onArrival(arrivals::incrementAndGet);

    authorizer.authorize(wallet(1));
    assertThat(arrivals).hasValue(1);
    ticker.advance(TTL);
    authorizer.authorize(wallet(1));

    assertThat(arrivals).hasValue(1);
  }

  @Test
  void renewalThatHasNothingToReadCountsAsAnswered() {
    recent.renewExpiringWithin(SECOND, 0);

    assertThat(recent.answeredAt()).hasValue(ticker.nanos());
  }

  @ParameterizedTest
  @CsvSource({"120, 0", "121, 2"})
  void onlyAReadingInSeveralPartsPausesBeforeEach(int wallets, int expected) {
    List<Duration> pauses = new ArrayList<>();
    SkippedPauses scheduler = new SkippedPauses(TestParts.scheduler(Runnable::run), pauses::add);
    RecentCallers pausing =
        new AppAuthorizer(this::find, TTL, DAY, TTL, () -> 1, ticker, scheduler).recent();
    Structs.firstWallets(wallets).forEach(wallet -> pausing.learn(Map.of(wallet, SECOND)));

    pausing.readNamed(1);

    assertThat(pauses).hasSize(expected);
  }

  @Test
  void interruptDuringAPauseEndsTheReadingAndIsKept() {
    learn(200, SECOND);
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> recent.readNamed(1)).hasMessageContaining("shutting down");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(lookups).isEmpty();
  }

  private void learn(int wallets, Duration idle) {
    recent.learn(
        Structs.firstWallets(wallets).stream()
            .collect(Collectors.toMap(wallet -> wallet, wallet -> idle)));
  }

  private AppCaller find(Wallet wallet) {
    lookups.add(wallet);
    if (errors.containsKey(wallet)) {
      throw new KmsException(errors.get(wallet), "no permission");
    }
    return new AppCaller(AppId.of(2), BigInteger.ONE, KEY, wallet);
  }
}
