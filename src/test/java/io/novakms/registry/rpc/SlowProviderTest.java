package io.novakms.registry.rpc;

import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.registry.ChainSettings;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.SkippedPauses;
import io.novakms.registry.Web3Chain;
import io.novakms.testing.ManualTicker;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two providers answer at once, and the third late or never, in virtual time. */
class SlowProviderTest {
  private static final List<URI> URLS =
      Stream.of("a", "b", "c").map(name -> URI.create("http://" + name + ".example")).toList();
  private static final Duration NEVER = Duration.ofDays(1);

  private final List<MemoryRegistry> registries =
      URLS.stream().map(url -> new MemoryRegistry().withPeers(2)).toList();
  private final MemoryRegistry lagging = registries.get(0);
  private final ManualTicker ticker = new ManualTicker();
  private final long start = ticker.nanos();
  private final DelayOfEveryThirdTask scheduler = new DelayOfEveryThirdTask();
  private final Web3Chain chain =
      new Web3Chain(
          ChainSettings.at(URLS).with(Duration.ofSeconds(5)).build(),
          null,
          Clock.systemUTC(),
          ticker,
          (url, timeout, maxBytes) ->
              ScriptedProvider.answering(registries.get(URLS.indexOf(url))).transport(),
          new SkippedPauses(scheduler, ticker::advance),
          ChainListener.NONE);

  private Duration delay = NEVER;

  @BeforeEach
  void useBlocksOfBase() {
    registries.forEach(registry -> registry.blockMillis = 200);
  }

  @ParameterizedTest
  @CsvSource({"200, 99", "200, 95", "12000, 99"})
  void silentProviderDelaysANewWalletByAQuarterOfASecond(long blockMillis, long head) {
    registries.forEach(registry -> registry.blockMillis = blockMillis);
    registries.forEach(registry -> registry.revert(registry.apps.getInstanceByWallet(wallet(77))));
    lagging.head = head;

    assertRefusedAs(Kind.UNAUTHORIZED, () -> chain.find(wallet(77)));

    assertThat(elapsed()).isEqualTo(Duration.ofMillis(250));
  }

  @Test
  void providerThatAlwaysAnswersAfterTheMajorityStillAgrees() {
    delay = Duration.ofSeconds(2);

    for (int tick = 0; tick < 10; tick++) {
      chain.read();
      scheduler.runLateTasks();
      ticker.advance(Duration.ofSeconds(30));
    }

    assertThat(chain.dissent()).isEmpty();
  }

  @Test
  void silentProviderDoesNotDelayTheIdOfTheChain() {
    assertThat(chain.chainId()).isEqualTo(lagging.chainId);
    assertThat(elapsed()).isZero();
  }

  @Test
  void thirdProviderThatIsALittleSlowerStillShowsTheNewerBlock() {
    lagging.head = 99;
    delay = Duration.ofMillis(200);

    assertThat(chain.read().block().number()).isEqualTo(100);
  }

  @Test
  void stalledProviderDoesNotSetTheHeadByAnsweringFirst() {
    lagging.head = 10;
    delay = Duration.ofSeconds(3);

    assertThat(chain.read().block().number()).isEqualTo(100);
  }

  @Test
  void laggingProviderDoesNotHideAChangeByAnsweringFirst() {
    registries.forEach(r -> r.since(100, r.kms.masterSecretHash(), "0x" + "ab".repeat(32)));
    lagging.head = 99;
    delay = Duration.ofSeconds(3);

    assertThat(chain.read().masterSecretHash()).isPresent();
  }

  @Test
  void providerOnAnotherForkIsOutvotedAlthoughItAnswersFirst() {
    lagging.head = 99;
    lagging.fork = "1";
    delay = Duration.ofSeconds(1);

    assertThat(chain.read().block().number()).isEqualTo(100);
  }

  @Test
  void unknownWalletIsRefusedIfOnlyTheSlowerProviderConfirmsTheKnownHead() {
    registries.forEach(registry -> registry.blockMillis = 12_000);
    registries.forEach(registry -> registry.revert(registry.apps.getInstanceByWallet(wallet(77))));
    lagging.head = 99;
    delay = Duration.ofMillis(200);
    chain.read();

    delay = Duration.ofMillis(400);

    assertRefusedAs(Kind.UNAUTHORIZED, () -> chain.find(wallet(77)));
  }

  @Test
  void readingSucceedsIfOneProviderLagsTenSecondsAndAnotherSlowsDown() {
    lagging.head = 50;
    delay = Duration.ofSeconds(1);
    chain.read();

    delay = Duration.ofSeconds(3);

    assertThat(chain.read().block().number()).isEqualTo(100);
  }

  @Test
  void silentProviderDoesNotDelayTheReadingOfANewHash() {
    registries.forEach(r -> r.since(100, r.kms.masterSecretHash(), "0x" + "ab".repeat(32)));

    assertThat(chain.read().hashAwaits()).isPresent();
    assertThat(elapsed()).isZero();
  }

  @Test
  void readingWithoutCallsStillWaitsForAMajority() {
    assertThat(chain.registered(Set.of())).isEmpty();
  }

  @Test
  void waitsForOneQuestionShareItsDeadlineAndNameTheSilentProvider() {
    ProviderPoll.Pending<String> pending = pollOfIdleProviders().start(Provider::name);
    assertThat(pending.await(replies -> false, Duration.ofSeconds(10))).hasSize(2);

    List<ProviderPoll.Reply<String>> replies = pending.await(some -> false);

    assertThat(elapsed()).isEqualTo(Duration.ofSeconds(15));
    assertThat(replies).hasSize(3);
    assertThat(replies.get(2).failure().orElseThrow()).hasMessageEndingWith("answer in time");
  }

  private ProviderPoll pollOfIdleProviders() {
    List<Provider> providers =
        JsonRpc.toAll(
                ChainSettings.at(URLS).build(),
                (url, timeout, maxBytes) -> ScriptedProvider.answering(lagging).transport(),
                scheduler,
                ticker,
                ChainListener.NONE)
            .stream()
            .map(Provider::new)
            .toList();
    return new ProviderPoll(providers, scheduler, Duration.ofSeconds(5), ticker);
  }

  private Duration elapsed() {
    return Duration.ofNanos(ticker.nanos() - start);
  }

  /** A poll starts one task for each provider, in their order. */
  private final class DelayOfEveryThirdTask implements Scheduler {
    private final List<Late> late = new ArrayList<>();
    private int tasks;

    private record Late(long due, Runnable task) {}

    void runLateTasks() {
      while (!late.isEmpty()) {
        late.remove(0).task().run();
      }
    }

    @Override
    public void execute(Runnable task) {
      tasks++;
      if (tasks % URLS.size() == 0) {
        late.add(new Late(ticker.nanos() + delay.toNanos(), task));
      } else {
        task.run();
      }
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration time) throws TimeoutException {
      long end = ticker.nanos() + time.toNanos();
      while (!future.isDone() && !late.isEmpty() && late.get(0).due() <= end) {
        Late next = late.remove(0);
        advanceTo(next.due());
        next.task().run();
      }
      if (!future.isDone()) {
        advanceTo(end);
        throw new TimeoutException();
      }
      return future.join();
    }

    private void advanceTo(long nanos) {
      ticker.advance(Duration.ofNanos(Math.max(0, nanos - ticker.nanos())));
    }

    @Override
    public Task after(Duration pause, Runnable task) {
      throw new UnsupportedOperationException("SkippedPauses runs these");
    }

    @Override
    public Task start(Runnable task) {
      throw new UnsupportedOperationException("a reading starts no thread");
    }
  }
}
