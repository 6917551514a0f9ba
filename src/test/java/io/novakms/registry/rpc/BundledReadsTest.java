package io.novakms.registry.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.registry.ChainSettings;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.Reply;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.SkippedPauses;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Which bundle size is used after a provider has failed. */
class BundledReadsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String WORD = "0x" + "00".repeat(32);

  private final ManualTicker ticker = new ManualTicker();
  private final Set<ContractRead> reads = new LinkedHashSet<>();
  private final BundledReads bundled;

  /** The number of reads in each call that the provider received. */
  private final List<Integer> sizes = new ArrayList<>();

  private IntFunction<Optional<ObjectNode>> error = size -> Optional.empty();
  private IntPredicate hangs = size -> false;

  BundledReadsTest() {
    for (int i = 0; i < BundledReads.MOST; i++) {
      reads.add(new ContractRead(Members.wallet(1), String.format(Locale.ROOT, "0x%08x", i)));
    }
    bundled =
        new BundledReads(
            JsonRpc.toAll(
                    ChainSettings.at(URI.create("http://127.0.0.1")).with(TIMEOUT).build(),
                    (url, timeout, maxBytes) -> transport(),
                    new SkippedPauses(
                        TestParts.scheduler(ForkJoinPool.commonPool()), ticker::advance),
                    ticker,
                    ChainListener.NONE)
                .get(0));
  }

  @ParameterizedTest
  @CsvSource({"-32603, Internal error", "-32602, Invalid params", "1, evm error"})
  void providerWithoutBundlesIsAskedInSingleCalls(int code, String message) {
    error = size -> Optional.of(ScriptedProvider.error(code, message, "")).filter(any -> size > 1);

    assertThat(read()).isTrue();
    assertThat(read()).isTrue();

    assertThat(read()).isTrue();
    assertThat(sizes).hasSize(BundledReads.MOST).containsOnly(1);
  }

  @Test
  void providerThatStopsAcceptingBundlesIsAskedInSingleCalls() {
    assertThat(read()).isTrue();
    error =
        size ->
            Optional.of(ScriptedProvider.error(-32603, "Internal error", ""))
                .filter(any -> size > 1);

    assertThat(read()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1", "5", "1000"})
  void passingHeliosErrorDoesNotEndBundles(int failingCalls) {
    error =
        size ->
            Optional.of(ScriptedProvider.error(1, "out of sync: 61 seconds behind", ""))
                .filter(any -> sizes.size() <= failingCalls);
    read();
    error = size -> Optional.empty();

    assertThat(read()).isTrue();
    assertThat(sizes).containsExactly(BundledReads.MOST);
  }

  @Test
  void bundleShrinksAfterTimeOutsAndGrowsAgainLater() {
    hangs = size -> size > 6;
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(this::read).isInstanceOf(ChainException.class);
      assertThat(read()).isTrue();
    }

    assertThat(read()).isTrue();
    assertThat(sizes).containsOnly(6);

    hangs = size -> false;
    ticker.advance(ProviderBatchLimit.MEMORY);
    assertThat(read()).isTrue();
    assertThat(sizes).containsExactly(BundledReads.MOST);
  }

  @Test
  void bundleShrinksIfTheProviderReportsItsOwnTimeOut() {
    error =
        size ->
            Optional.of(ScriptedProvider.error(-32000, "execution aborted (timeout = 5s)", ""))
                .filter(any -> size > 6);

    assertThat(read()).isTrue();
    assertThat(sizes).endsWith(6, 6, 6, 6);
  }

  @ParameterizedTest
  @CsvSource({"1", "2", "3", "4"})
  void outageDoesNotEndBundles(int failedReads) {
    hangs = size -> true;
    for (int i = 0; i < failedReads; i++) {
      assertThatThrownBy(this::read).isInstanceOf(ChainException.class);
    }
    hangs = size -> false;
    assertThat(read()).isTrue();

    assertThat(read()).isTrue();
    assertThat(sizes).containsExactly(BundledReads.MOST);
  }

  /** Reads as a tick does, and returns whether every read was answered. */
  private boolean read() {
    sizes.clear();
    RetryDeadline deadline = RetryDeadline.of(ticker, TIMEOUT.multipliedBy(2));
    BundledReads.Answered first = bundled.askOnce(List.of(), reads, "latest", deadline);
    CallResults answers =
        first.open().isEmpty()
            ? first.answers()
            : first.answers().plus(bundled.ask(List.of(), first.open(), "0x1", deadline).answers());
    return reads.stream().allMatch(answers::isAnswered);
  }

  private RpcTransport transport() {
    ScriptedProvider provider = ScriptedProvider.answering(new MemoryRegistry());
    provider.follow(this::reply);
    return provider.transport();
  }

  private Reply reply(JsonNode batch) throws SocketTimeoutException {
    ArrayNode answers = ScriptedProvider.JSON.createArrayNode();
    for (JsonNode call : batch) {
      answers.add(answer(call.at("/params/0/data").asString()).set("id", call.path("id")));
    }
    return Reply.ok(answers);
  }

  private ObjectNode answer(String data) throws SocketTimeoutException {
    AtomicInteger size = new AtomicInteger(Bundles.isOne(data) ? 0 : 1);
    ObjectNode proper =
        Bundles.isOne(data)
            ? Bundles.answer(
                data,
                read -> {
                  size.incrementAndGet();
                  return ScriptedProvider.result(WORD);
                })
            : ScriptedProvider.result(WORD);
    sizes.add(size.get());
    if (hangs.test(size.get())) {
      ticker.advance(TIMEOUT);
      throw new SocketTimeoutException();
    }
    return error.apply(size.get()).orElse(proper);
  }
}
