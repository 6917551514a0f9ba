package io.novakms.registry.rpc;

import static io.novakms.registry.Structs.wallet;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.model.KmsException;
import io.novakms.registry.ChainSettings;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.RealReply;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.SkippedPauses;
import io.novakms.registry.Structs;
import io.novakms.registry.Web3Chain;
import io.novakms.testing.LogLines;
import io.novakms.testing.TestParts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three providers, of which two have to agree. */
class ProviderQuorumTest {
  private static final String HASH = "0x" + "ab".repeat(32);
  private static final String KEY = "/v3/s3cret-key";

  private final List<MemoryRegistry> registries =
      Stream.generate(() -> new MemoryRegistry().withPeers(3)).limit(3).toList();
  private final List<ScriptedProvider> nodes =
      registries.stream().map(registry -> ScriptedProvider.answering(registry)).toList();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private Web3Chain chain = chain(3);

  @AfterEach
  void close() {
    end.complete(null);
    chain.close();
    nodes.forEach(ScriptedProvider::close);
    threads.shutdownNow();
  }

  private Web3Chain chain(int providers) {
    ChainSettings settings =
        ChainSettings.at(
            nodes.stream().limit(providers).map(node -> URI.create(node.url() + KEY)).toList());
    // The wait for a third provider follows from the time-out, and must outlast a loaded machine.
    return new Web3Chain(
        settings.with(Duration.ofMinutes(10)).build(),
        null,
        Clock.systemUTC(),
        System::nanoTime,
        TestParts::rpcHttp,
        new SkippedPauses(TestParts.scheduler(threads), pause -> {}),
        ChainListener.NONE);
  }

  private static String host(ScriptedProvider node) {
    return "127.0.0.1:" + node.url().getPort();
  }

  private String failure() {
    ChainException failure = catchThrowableOfType(ChainException.class, chain::read);
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      assertThat(cause.toString()).doesNotContain("s3cret");
    }
    return failure.getMessage();
  }

  @Test
  void allThatAgreeTakeThreeRequestsEachAndThenOne() {
    ChainSnapshot first = chain.read();

    assertThat(first.members()).hasSize(3);
    assertThat(first.roundTrips()).isEqualTo(3);
    registries.forEach(registry -> registry.head++);
    assertThat(chain.read().roundTrips()).isEqualTo(1);
  }

  @Test
  void providersAtDifferentBlocksAreNotAskedForTheSameAnswersTwice() {
    // The majority needs provider 1, so no request of this read can reach it late.
    String fork = registries.get(0).fork;
    registries.get(0).fork = "1";
    chain.read();
    registries.get(0).fork = fork;
    for (int i = 0; i < registries.size(); i++) {
      registries.get(i).head = 101 + i;
    }
    nodes.get(1).forget();

    assertThat(chain.read().block().number()).isEqualTo(102);
    assertThat(nodes.get(1).calls("eth_call")).hasSize(1);
  }

  @Test
  void laggingProviderDoesNotCountForTheAnswersOfALaterBlock() {
    chain.read();
    registries.get(1).head = 101;
    registries.get(2).head = 102;
    registries.get(2).list(wallet(1), wallet(2));

    assertThat(failure()).contains("no 2 of 3 providers agree");
  }

  @Test
  void newHashCountsWithoutFurtherBlocksWhereTwoSayThatThereAreNone() {
    registries.forEach(registry -> registry.since(100, registry.kms.masterSecretHash(), HASH));
    registries.get(0).minesOnDemand = true;
    assertThat(chain.read().hashAwaits()).isPresent();

    registries.get(1).minesOnDemand = true;
    assertThat(chain.read().hashAwaits()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void oneThatLiesIsOutvoted(int liar) {
    registries.get(liar).list(wallet(9));
    registries.get(liar).answer(registries.get(liar).kms.masterSecretHash(), HASH);

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.members()).hasSize(3);
    assertThat(snapshot.masterSecretHash()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void oneThatHangsHoldsUpNoReading(int hanging) {
    nodes.get(hanging).misbehave((exchange, batch) -> end.join());
    long start = System.nanoTime();

    assertThat(chain.read().members()).hasSize(3);

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(25));
  }

  @Test
  void exhaustedQuotaOfOneProviderIsLoggedOnceAlthoughTheOthersSuffice() {
    nodes.get(0).follow(RealReply.meaning("quota").findFirst().orElseThrow()::to);

    try (LogLines log = new LogLines("io.novakms.registry")) {
      // Without a majority among the other two, this question waits for every provider.
      registries.get(1).chainId++;
      catchThrowableOfType(ChainException.class, chain::chainId);
      assertThat(chain.read().members()).hasSize(3);

      assertThat(log.lines())
          .filteredOn(line -> line.contains("quota of calls is used up"))
          .singleElement()
          .asString()
          .contains(host(nodes.get(0)))
          .doesNotContain("s3cret");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {90, 99, 101, 150})
  void oneWithAnotherHeadIsNotWaitedFor(long head) {
    registries.get(1).head = head;

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.members()).hasSize(3);
    assertThat(snapshot.block().number()).isEqualTo(100);
  }

  @Test
  void blockThatAMajorityHasCountsWhereAllHeadsDiffer() {
    registries.get(0).head = 99;
    registries.get(1).head = 100;
    registries.get(2).head = 101;

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.members()).hasSize(3);
    assertThat(snapshot.block().number()).isEqualTo(100);
    assertThat(snapshot.roundTrips()).isEqualTo(4);
  }

  @Test
  void recordThatNoTwoAgreeOnIsUnknownAndItsReasonNamesThem() {
    ContractRead read = registries.get(0).apps.getInstanceByWallet(wallet(2));
    registries.get(0).answer(read, "0x");
    Structs.InstanceFields moved = Structs.instance(2, wallet(2));
    moved.url = "https://elsewhere.example".getBytes(StandardCharsets.UTF_8);
    registries.get(1).instance(moved);

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.members()).hasSize(2);
    assertThat(snapshot.unknown()).containsOnlyKeys(wallet(2));
    assertThat(snapshot.unknown().get(wallet(2)))
        .contains(host(nodes.get(0)) + ": the answer is empty")
        .containsPattern("different answers by 127.0.0.1:\\d+, against 127.0.0.1:\\d+")
        .contains(host(nodes.get(1)), host(nodes.get(2)))
        .doesNotContain("s3cret");
  }

  @Test
  void hashThatNoTwoAgreeOnIsUnknown() {
    registries.get(0).answer(registries.get(0).kms.masterSecretHash(), HASH);
    nodes.get(1).reply(503, "");

    assertThat(failure()).contains("no 2 of 3 providers agree");
  }

  @Test
  void providersThatFailAreNamed() {
    nodes.get(0).reply(401, "");
    nodes.get(2).reply(200, "<html>");

    assertThat(failure())
        .contains("no 2 of the 3 providers agree")
        .contains(host(nodes.get(0)) + " answered with HTTP status 401")
        .contains(host(nodes.get(1)) + " is at block 100")
        .contains(host(nodes.get(2)) + " answered with something that is not JSON");
  }

  @Test
  void twoProvidersHaveToAgreeBoth() {
    chain.close();
    chain = chain(2);
    assertThat(chain.read().members()).hasSize(3);
    registries.get(1).list(wallet(1));

    assertThat(failure()).contains("different answers");
  }

  @Test
  void providersOnDifferentForksAreADoubt() {
    registries.get(1).fork = "1";
    registries.get(2).fork = "2";

    assertThat(failure()).contains("no 2 of the 3 providers agree");
    registries.get(2).fork = "1";
    assertThat(chain.read().members()).hasSize(3);
  }

  @Test
  void callerIsJudgedByAMajority() {
    registries.get(0).revert(registries.get(0).apps.getInstanceByWallet(wallet(1)));
    assertThat(chain.find(wallet(1)).wallet()).isEqualTo(wallet(1));
    nodes.get(1).reply(503, "");

    assertThatExceptionOfType(ChainException.class).isThrownBy(() -> chain.find(wallet(1)));
    registries.get(2).revert(registries.get(2).apps.getInstanceByWallet(wallet(1)));
    assertRefusedAs(KmsException.Kind.UNAUTHORIZED, () -> chain.find(wallet(1)));
  }

  @Test
  void chainIdIsThatOfAMajority() {
    for (ScriptedProvider node : nodes) {
      String id = node == nodes.get(0) ? "0x5" : "0x1";
      node.reply(200, "[{\"id\":1,\"result\":\"" + id + "\"}]");
    }

    assertThat(chain.chainId()).isEqualTo(1);
  }
}
