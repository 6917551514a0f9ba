package io.novakms.registry;

import static io.novakms.registry.AppAuthorizer.WAITING_AGAIN_AT_ONCE;
import static io.novakms.registry.AppAuthorizer.WAITING_AT_ONCE;
import static io.novakms.registry.SharedLookups.MAX_QUEUED;
import static io.novakms.registry.SharedLookups.WALLETS_AT_ONCE;
import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits on the work that unregistered wallets can cause. All of it runs on one thread. */
class LookupSafeguardsTest {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final String CROWDED = "too many other wallets";
  private static final String TIMED_OUT = "does not answer in time";

  private final ManualTicker ticker = new ManualTicker();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<List<Wallet>> readings = new ArrayList<>();
  private final List<Long> starts = new ArrayList<>();
  private final List<Wallet> registered = new ArrayList<>();

  /** Each reading runs the next of these actions before it returns. */
  private final Queue<Runnable> duringReading = new ArrayDeque<>();

  /** Each call that waits runs the next of these actions before it times out. */
  private final Queue<Runnable> duringWait = new ArrayDeque<>();

  private final AppAuthorizer authorizer =
      new AppAuthorizer(
          new RecordingRegistry(),
          TTL,
          Duration.ZERO,
          PATIENCE,
          () -> 1,
          ticker,
          new ManualScheduler());

  @Test
  void walletsThatDoNotFitIntoAReadingGetTheNextOne() {
    IntStream.rangeClosed(1, WALLETS_AT_ONCE + 1).forEach(this::callTimesOut);

    runAll(tasks);

    assertThat(readings).map(List::size).containsExactly(WALLETS_AT_ONCE, 1);
  }

  @Test
  void walletIsNotLookedUpIfTheQueueIsFull() {
    IntStream.rangeClosed(1, MAX_QUEUED).forEach(this::callTimesOut);

    callFails(MAX_QUEUED + 1, "the registry can't be asked");
    runAll(tasks);

    assertThat(readings.stream().flatMap(List::stream)).hasSize(MAX_QUEUED);
  }

  @Test
  void secondReadingStartsOnlyOnceTheFirstIsOverdue() {
    callTimesOut(1);
    duringReading.add(
        () -> {
          callTimesOut(2);
          assertThat(tasks).isEmpty();
          runAll(timers);
          assertThat(tasks).hasSize(1);
        });

    runAll(tasks);

    assertThat(readings).containsExactly(List.of(wallet(1)), List.of(wallet(2)));
  }

  @Test
  void thirdReadingDoesNotStartWhileTwoAreOverdue() {
    callTimesOut(1);
    duringReading.add(
        () -> {
          callTimesOut(2);
          runAll(timers);
          runAll(tasks);
        });
    duringReading.add(
        () -> {
          callTimesOut(3);
          runAll(timers);
          assertThat(tasks).isEmpty();
        });

    runAll(tasks);

    assertThat(readings).hasSize(3);
  }

  @Test
  void walletsThatWereRefusedWaitInFewPlacesOfTheirOwn() {
    int refused = WAITING_AGAIN_AT_ONCE + 1;
    IntStream.rangeClosed(1, refused).forEach(this::callTimesOut);
    runAll(tasks);
    ticker.advance(Duration.ofSeconds(10));

    whileCallsWait(
        WAITING_AGAIN_AT_ONCE,
        () -> {
          callFails(refused, CROWDED);
          callTimesOut(refused + 1);
        });
  }

  @Test
  void newWalletThatFindsNoPlaceToWaitIsReported() {
    whileCallsWait(
        WAITING_AT_ONCE,
        () -> {
          assertThat(authorizer.areLookupsFailing()).isFalse();
          callFails(WAITING_AT_ONCE + 1, CROWDED);
          assertThat(authorizer.areLookupsFailing()).isTrue();
        });
  }

  @ParameterizedTest
  @CsvSource({"3, 1900", "4, 3000"})
  void unregisteredWalletsCauseOneReadingPerIntervalAfterABurst(int members, long millis) {
    Scheduler skipping =
        new SkippedPauses(
            TestParts.scheduler(Runnable::run),
            pause -> ticker.advance(pause.equals(SharedLookups.OVERDUE) ? Duration.ZERO : pause));
    AppAuthorizer paced =
        new AppAuthorizer(
            new RecordingRegistry(), TTL, Duration.ZERO, PATIENCE, () -> members, ticker, skipping);

    for (Wallet unregistered : Structs.firstWallets(10)) {
      duringReading.add(this::takeTime);
      assertRefusedAs(Kind.UNAUTHORIZED, () -> paced.authorize(unregistered));
    }

    assertThat(Duration.ofNanos(starts.get(9) - starts.get(3))).hasMillis(6 * millis);
  }

  @Test
  void registeredWalletAllowsNoNewBurstIfItSharesItsReading() {
    for (int number = 1; number < 20; number += 2) {
      registered.add(wallet(number));
      duringReading.add(this::takeTime);
      callTimesOut(number);
      callTimesOut(number + 1);
      runAll(timers);
      runAll(tasks);
    }

    assertThat(Duration.ofNanos(starts.get(9) - starts.get(3))).hasMillis(6 * 1_900);
  }

  private void takeTime() {
    ticker.advance(Duration.ofMillis(200));
  }

  /** Runs {@code action} while the wallets 1 to {@code count} each have a call that waits. */
  private void whileCallsWait(int count, Runnable action) {
    IntStream.rangeClosed(2, count).forEach(number -> duringWait.add(() -> callTimesOut(number)));
    duringWait.add(action);
    callTimesOut(1);
    assertThat(duringWait).isEmpty();
  }

  private void callTimesOut(int number) {
    callFails(number, TIMED_OUT);
  }

  private void callFails(int number, String why) {
    assertRefusedAs(Kind.UNAVAILABLE, () -> authorizer.authorize(wallet(number)))
        .hasMessageContaining(why);
  }

  private static void runAll(Queue<Runnable> actions) {
    while (!actions.isEmpty()) {
      runNext(actions);
    }
  }

  private static void runNext(Queue<Runnable> actions) {
    Optional.ofNullable(actions.poll()).ifPresent(Runnable::run);
  }

  /** Records its readings, and admits only the registered wallets. */
  private final class RecordingRegistry implements AppDirectory {
    @Override
    public AppCaller find(Wallet wallet) {
      if (!registered.contains(wallet)) {
        throw new KmsException(Kind.UNAUTHORIZED, "not registered");
      }
      return new AppCaller(AppId.of(2), BigInteger.ONE, Members.KEY, wallet);
    }

    @Override
    public List<Attempt<AppCaller>> findAll(List<Wallet> wallets) {
      assertThat(wallets).isNotEmpty();
      readings.add(wallets);
      starts.add(ticker.nanos());
      runNext(duringReading);
      return AppDirectory.super.findAll(wallets);
    }
  }

  /** Leaves tasks and timers for the test to run, and never blocks. */
  private final class ManualScheduler implements Scheduler {
    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Task after(Duration delay, Runnable task) {
      Runnable timer =
          () -> {
            ticker.advance(delay);
            task.run();
          };
      timers.add(timer);
      return () -> timers.remove(timer);
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration time)
        throws InterruptedException, ExecutionException, TimeoutException {
      if (future.isDone()) {
        return future.get();
      }
      if (!time.isZero()) {
        runNext(duringWait);
      }
      throw new TimeoutException();
    }

    @Override
    public Task start(Runnable task) {
      throw new UnsupportedOperationException("look-ups use no thread of their own");
    }
  }
}
