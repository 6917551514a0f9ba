package io.novakms.registry.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.registry.ChainSettings;
import io.novakms.registry.rpc.ProviderPoll.Reply;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One question to three providers, of which some hang or fail. */
class ProviderPollTest {
  private static final int AT_ONCE = 32;
  private static final Duration SHORT = Duration.ofMillis(20);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final List<Provider> providers = providers();
  private final String hanging = providers.get(0).name();

  @AfterEach
  void close() {
    end.complete(null);
    threads.shutdownNow();
  }

  /** No connection is opened before a question. */
  private List<Provider> providers() {
    List<URI> urls =
        Stream.of(1, 2, 3).map(n -> URI.create("http://provider-" + n + ".example")).toList();
    return ChainSettings.at(urls).clients(threads, System::nanoTime).stream()
        .map(Provider::new)
        .toList();
  }

  private ProviderPoll poll(Duration timeout) {
    return new ProviderPoll(providers, TestParts.scheduler(threads), timeout, System::nanoTime);
  }

  private String nameUnlessItHangs(Provider provider) {
    if (provider.name().equals(hanging)) {
      end.join();
    }
    return provider.name();
  }

  private static List<String> failures(List<? extends Reply<?>> replies) {
    return replies.stream()
        .flatMap(reply -> reply.failure().stream())
        .map(ChainException::getMessage)
        .toList();
  }

  @Test
  void oneThatHangsHasFailedWhenTheTimeIsOver() {
    ManualTicker ticker = new ManualTicker();
    ProviderPoll poll =
        new ProviderPoll(providers, TestParts.scheduler(threads), Duration.ofSeconds(30), ticker);

    List<Reply<String>> replies =
        poll.ask(
            this::nameUnlessItHangs,
            some -> {
              // The time ends only after the two healthy providers have replied.
              if (some.size() == 2) {
                ticker.advance(Duration.ofHours(1));
              }
              return false;
            });

    assertThat(replies).hasSize(3);
    assertThat(failures(replies)).containsExactly(hanging + " did not answer in time");
  }

  @Test
  void oneThatHangsIsNotWaitedForWhereTheOthersAreEnough() {
    List<Reply<String>> replies =
        poll(Duration.ofMinutes(5)).ask(this::nameUnlessItHangs, some -> some.size() == 2);

    assertThat(replies).hasSize(2);
    assertThat(failures(replies)).isEmpty();
  }

  @Test
  void oneThatHangsBlocksABoundedNumberOfThreads() {
    ProviderPoll poll = poll(Duration.ofMinutes(5));
    for (int i = 0; i < AT_ONCE; i++) {
      poll.ask(this::nameUnlessItHangs, some -> some.size() == 2);
    }

    List<Reply<String>> replies = poll.ask(this::nameUnlessItHangs, some -> false);

    assertThat(failures(replies)).containsExactly(hanging + " has too many requests in progress");
  }

  @Test
  void nodeThatHasNoThreadSaysSoAndDoesNotBlameTheProvider() {
    threads.shutdown();

    List<Reply<String>> replies = poll(SHORT).ask(Provider::name, some -> false);

    assertThat(failures(replies))
        .hasSize(3)
        .allMatch(why -> why.startsWith("this node is too busy to ask"));
  }

  @Test
  void faultOfTheNodeIsToldWithoutItsWords() {
    Function<Provider, String> faulty =
        provider -> {
          throw new IllegalStateException("what nobody may read");
        };

    List<Reply<String>> replies = poll(Duration.ofMinutes(5)).ask(faulty, some -> false);

    assertThat(failures(replies)).hasSize(3).containsOnly("internal error; see this node's log");
  }

  @Test
  void threadThatIsInterruptedAsksNoLongerAndStaysInterrupted() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(
            () -> poll(Duration.ofMinutes(5)).ask(this::nameUnlessItHangs, some -> false))
        .isInstanceOf(ChainException.class)
        .hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
  }
}
