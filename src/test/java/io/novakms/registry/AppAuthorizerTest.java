package io.novakms.registry;

import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How long a permission counts, and who has to wait for it. */
class AppAuthorizerTest {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Duration MOMENT = Duration.ofNanos(1_000);
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final ManualTicker ticker = new ManualTicker();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Void> answer = new CompletableFuture<>();
  private final AtomicInteger readings = new AtomicInteger();
  private final Queue<Wallet> asked = new ConcurrentLinkedQueue<>();
  private volatile Supplier<AppCaller> registry = () -> caller(1);
  private final List<Runnable> queue = new ArrayList<>();
  private AppAuthorizer authorizer = authorizer(Runnable::run);

  @AfterEach
  void stop() {
    answer.complete(null);
    threads.shutdownNow();
  }

  private static AppCaller caller(long app) {
    return new AppCaller(
        AppId.of(app), BigInteger.ONE, TeePublicKey.parse(Structs.TEE_PUBLIC_KEY), wallet(1));
  }

  private static KmsException forbidden() {
    return new KmsException(Kind.FORBIDDEN, "wallet may not call");
  }

  private static ChainException away() {
    return new ChainException("the chain's node 10.1.2.3 can't be reached", null);
  }

  private AppAuthorizer authorizer(Executor executor) {
    return authorizer(TTL, PATIENCE, executor);
  }

  private AppAuthorizer authorizer(Duration ttl, Duration patience, Executor executor) {
    return new AppAuthorizer(
        this::find, ttl, Duration.ZERO, patience, () -> 1, ticker, TestParts.scheduler(executor));
  }

  /** One that gives up at once what {@link #queue} has not done. */
  private AppAuthorizer impatient() {
    return authorizer(TTL, Duration.ofMillis(1), queue::add);
  }

  private static Supplier<AppCaller> failing(RuntimeException why) {
    return () -> {
      throw why;
    };
  }

  private AppCaller find(Wallet wallet) {
    readings.incrementAndGet();
    asked.add(wallet);
    return registry.get();
  }

  private void assertRefused(Kind kind) {
    assertRefusedAs(kind, () -> authorizer.authorize(wallet(1)));
  }

  @Test
  void permissionIsReadOnceAndKept() {
    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
    ticker.advance(TTL.dividedBy(2));
    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));

    assertThat(readings).hasValue(1);
  }

  @Test
  void revocationThatARenewalReadsEndsTheCachedPermissionAtOnce() {
    authorizer.authorize(wallet(1));
    ticker.advance(TTL.dividedBy(2));
    registry = failing(forbidden());

    authorizer.recent().renewExpiringWithin(TTL, 0);

    assertRefused(Kind.FORBIDDEN);
  }

  @Test
  void noCallerSpeaksForTheCluster() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> caller(AppId.CLUSTER.value().longValue()))
        .withMessageContaining("app id 0");
  }

  @Test
  void threadThatIsInterruptedGetsNoPermissionAndStaysInterrupted() {
    authorizer = authorizer(queue::add);
    Thread.currentThread().interrupt();

    assertRefused(Kind.UNAVAILABLE);

    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void eachWalletHasItsOwnPermission() {
    authorizer.authorize(wallet(1));
    registry = () -> caller(2);

    assertThat(authorizer.authorize(wallet(2)).appId()).isEqualTo(AppId.of(2));
    assertThat(authorizer.authorize(wallet(1)).appId()).isEqualTo(AppId.of(1));
  }

  @Test
  void oldPermissionIsServedWhileARefreshRuns() {
    authorizer = authorizer(queue::add);
    Future<AppCaller> first =
        CompletableFuture.supplyAsync(() -> authorizer.authorize(wallet(1)), threads);
    await().until(() -> queue.size() == 1);
    queue.remove(0).run();
    assertThat(first).succeedsWithin(PATIENCE);
    registry = () -> caller(2);
    ticker.advance(TTL.multipliedBy(3).dividedBy(4));

    // Answered although the refresh has not begun.
    assertThat(authorizer.authorize(wallet(1)).appId()).isEqualTo(AppId.of(1));
    assertThat(authorizer.authorize(wallet(1)).appId()).isEqualTo(AppId.of(1));
    assertThat(queue).hasSize(1);
    queue.remove(0).run();

    assertThat(authorizer.authorize(wallet(1)).appId()).isEqualTo(AppId.of(2));
    assertThat(queue).isEmpty();
  }

  @Test
  void permissionThatIsRefreshedInTimeNeverMakesACallWait() {
    authorizer.authorize(wallet(1));

    for (int i = 0; i < 10; i++) {
      ticker.advance(TTL.multipliedBy(4).dividedBy(5));
      assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
    }
    assertThat(readings).hasValue(11);
  }

  @Test
  void shortTtlLeavesARefreshTimeToEndAtABusyNode() {
    Duration ttl = Duration.ofSeconds(4);
    List<Duration> pauses = new ArrayList<>();
    SkippedPauses scheduler = new SkippedPauses(TestParts.scheduler(Runnable::run), pauses::add);
    authorizer =
        new AppAuthorizer(this::find, ttl, Duration.ZERO, PATIENCE, () -> 1, ticker, scheduler);
    registry =
        () -> {
          ticker.advance(Duration.ofMillis(300));
          return caller(1);
        };

    for (int i = 1; i <= 10; i++) {
      authorizer.authorize(wallet(i));
    }

    pauses.removeIf(SharedLookups.OVERDUE::equals);
    assertThat(pauses).isNotEmpty().allMatch(pause -> pause.compareTo(ttl.dividedBy(8)) <= 0);
  }

  @Test
  void revocationIsEffectiveOneTtlLaterAtMost() {
    authorizer.authorize(wallet(1));
    registry = failing(forbidden());
    ticker.advance(TTL.minus(MOMENT));
    // The last call that is served starts the refresh, which ends it.
    authorizer.authorize(wallet(1));

    assertRefused(Kind.FORBIDDEN);
  }

  @Test
  void expiredPermissionIsNeverServed() {
    authorizer.authorize(wallet(1));
    registry = failing(away());
    ticker.advance(TTL.minus(MOMENT));
    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
    ticker.advance(MOMENT);

    assertRefused(Kind.UNAVAILABLE);
  }

  @Test
  void permissionAgesFromTheStartOfItsReading() {
    registry =
        () -> {
          // A slow registry: what it said may be as old as the reading took.
          ticker.advance(TTL.dividedBy(2));
          return caller(1);
        };
    authorizer.authorize(wallet(1));
    registry = failing(away());
    ticker.advance(TTL.dividedBy(2));

    assertRefused(Kind.UNAVAILABLE);
  }

  @Test
  void failedRefreshIsTriedAgainAfterAPause() {
    authorizer.authorize(wallet(1));
    registry = failing(away());
    ticker.advance(TTL.multipliedBy(3).dividedBy(4));
    for (int i = 0; i < 100; i++) {
      authorizer.authorize(wallet(1));
    }
    assertThat(readings).hasValue(2);
    ticker.advance(TTL.dividedBy(16));
    registry = () -> caller(2);

    authorizer.authorize(wallet(1));

    assertThat(readings).hasValue(3);
    assertThat(authorizer.authorize(wallet(1)).appId()).isEqualTo(AppId.of(2));
  }

  @Test
  void refusalIsKeptForTenSecondsAtMost() {
    registry = failing(forbidden());
    assertRefused(Kind.FORBIDDEN);
    registry = () -> caller(1);
    ticker.advance(Duration.ofSeconds(10).minus(MOMENT));
    assertRefused(Kind.FORBIDDEN);
    assertThat(readings).hasValue(1);

    ticker.advance(MOMENT);

    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
  }

  @Test
  void refusalIsKeptNoLongerThanAPermission() {
    authorizer = authorizer(Duration.ofSeconds(2), PATIENCE, Runnable::run);
    registry = failing(forbidden());
    assertRefused(Kind.FORBIDDEN);
    registry = () -> caller(1);

    ticker.advance(Duration.ofSeconds(2));

    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
  }

  @Test
  void failureIsNotKept() {
    registry = failing(away());
    assertRefused(Kind.UNAVAILABLE);
    registry = () -> caller(1);

    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
  }

  @Test
  void failureDoesNotTellCallersWhereTheChainIs() {
    registry = failing(away());

    assertThatExceptionOfType(KmsException.class)
        .isThrownBy(() -> authorizer.authorize(wallet(1)))
        .withMessageNotContaining("10.1.2.3");
  }

  @Test
  void callsThatMissAtOnceShareOneReading() {
    registryWaits();
    List<Future<AppCaller>> calls = callAtOnce(AppAuthorizer.WAITING_AT_ONCE, i -> wallet(1));
    await().until(() -> readings.get() == 1);
    answer.complete(null);

    assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(PATIENCE));
    assertThat(readings).hasValue(1);
  }

  @Test
  void oneAppThatCallsWhileTheRegistryIsSilentHoldsUpFewThreads() {
    registryWaits();
    List<Future<AppCaller>> calls = callAtOnce(2 * AppAuthorizer.WAITING_AT_ONCE, i -> wallet(1));
    // The registry has not answered yet: these were told so at once.
    await()
        .atMost(PATIENCE.dividedBy(2))
        .until(
            () -> calls.stream().filter(Future::isDone).count() == AppAuthorizer.WAITING_AT_ONCE);
    List<Future<AppCaller>> refused = calls.stream().filter(Future::isDone).toList();
    answer.complete(null);

    assertThat(refused)
        .allSatisfy(
            call ->
                assertThat(call)
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withMessageContaining("too many other wallets"));
    calls.removeAll(refused);
    assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(PATIENCE));
    assertThat(readings).hasValue(1);
    // Their places are free again.
    ticker.advance(TTL);
    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
  }

  @Test
  void registryThatHangsIsNotWaitedForAnyLonger() {
    registryWaits();
    authorizer = authorizer(TTL, Duration.ofMillis(100), threads);

    assertRefused(Kind.UNAVAILABLE);

    answer.complete(null);
    await().untilAsserted(() -> assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1)));
  }

  @Test
  void strangersTakeOneThreadAndKeptPermissionsAreServed() {
    authorizer = impatient();
    assertRefused(Kind.UNAVAILABLE);
    queue.remove(0).run();
    strangersAreRefused(100);

    assertThat(queue).hasSize(1);
    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
  }

  @Test
  void refreshesAndNewWalletsAreReadBeforeThoseThatWereRefused() {
    authorizer = impatient();
    assertRefused(Kind.UNAVAILABLE);
    queue.remove(0).run();
    registry = failing(forbidden());
    strangersAreRefused(3);
    queue.remove(0).run();
    ticker.advance(TTL.multipliedBy(3).dividedBy(4));
    asked.clear();

    strangersAreRefused(4);
    authorizer.authorize(wallet(1));
    queue.remove(0).run();

    assertThat(asked).containsExactly(wallet(1), wallet(3), wallet(2));
  }

  @Test
  void walletThatFoundNoPlaceToWaitIsLookedUpAllTheSame() {
    registryWaits();
    List<Future<AppCaller>> calls = callAtOnce(AppAuthorizer.WAITING_AT_ONCE + 1, Structs::wallet);
    await().until(() -> calls.stream().anyMatch(Future::isDone));

    answer.complete(null);

    await().until(() -> readings.get() == calls.size());
  }

  @Test
  void walletThatCallsDuringAnOverdueReadingGetsAReadingOfItsOwn() {
    registry =
        () -> {
          answer.join();
          throw forbidden();
        };
    callAtOnce(1, i -> wallet(2));
    await().until(() -> answer.getNumberOfDependents() == 1);
    registry = () -> caller(1);

    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
  }

  @Test
  void onlyCallsThatFailedWithinAMinuteAreReported() {
    registry = failing(forbidden());
    strangersAreRefused(3);
    assertThat(authorizer.areLookupsFailing()).isFalse();

    registry = failing(away());
    assertRefused(Kind.UNAVAILABLE);
    assertThat(authorizer.areLookupsFailing()).isTrue();

    ticker.advance(Duration.ofMinutes(1));
    assertThat(authorizer.areLookupsFailing()).isFalse();
  }

  @Test
  void strangersPushNoPermissionOut() {
    authorizer.authorize(wallet(1));
    registry = failing(forbidden());

    strangersAreRefused(30_000);

    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
  }

  @Test
  void executorThatTakesNothingIsReported() {
    authorizer =
        authorizer(
            task -> {
              throw new RejectedExecutionException();
            });

    assertRefused(Kind.UNAVAILABLE);
    assertRefused(Kind.UNAVAILABLE);
  }

  @Test
  void rejectedLookupsKeepNoPermitAndDoNotLockTheirWalletOut() {
    AtomicInteger rejections = new AtomicInteger(SharedLookups.READINGS_AT_ONCE);
    authorizer =
        authorizer(
            TTL,
            Duration.ofMillis(1),
            task -> {
              if (rejections.getAndDecrement() > 0) {
                throw new RejectedExecutionException();
              }
              task.run();
            });

    for (int i = 0; i < SharedLookups.READINGS_AT_ONCE; i++) {
      assertRefused(Kind.UNAVAILABLE);
    }

    assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1));
  }

  @Test
  void faultLeavesNoCallerWaiting() {
    registry = failing(new IllegalArgumentException("a fault of this node"));
    authorizer = authorizer(threads);

    assertThatExceptionOfType(IllegalStateException.class)
        .isThrownBy(() -> authorizer.authorize(wallet(1)));

    registry = () -> caller(1);
    await()
        .dontCatchUncaughtExceptions()
        .untilAsserted(() -> assertThat(authorizer.authorize(wallet(1))).isEqualTo(caller(1)));
  }

  /** Makes the calls 1 to {@code count}, each on a thread of its own. */
  private List<Future<AppCaller>> callAtOnce(int count, IntFunction<Wallet> walletOfCall) {
    authorizer = authorizer(threads);
    List<Future<AppCaller>> calls = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      Wallet wallet = walletOfCall.apply(i);
      calls.add(threads.submit(() -> authorizer.authorize(wallet)));
    }
    return calls;
  }

  /** Calls with the wallets from 2 to before {@code end}. */
  private void strangersAreRefused(int end) {
    for (int i = 2; i < end; i++) {
      Wallet stranger = wallet(i);
      assertThatExceptionOfType(KmsException.class)
          .isThrownBy(() -> authorizer.authorize(stranger));
    }
  }

  /** Has the registry answer only once {@link #answer} is complete. */
  private void registryWaits() {
    registry =
        () -> {
          answer.join();
          return caller(1);
        };
  }
}
