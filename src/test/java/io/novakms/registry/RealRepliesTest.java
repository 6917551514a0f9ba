package io.novakms.registry;

import static io.novakms.registry.ScriptedProvider.JSON;
import static io.novakms.registry.ScriptedProvider.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.registrar.Account;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.RpcTransport;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.registry.tx.Submission;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestParts;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.TransactionDecoder;
import org.web3j.crypto.transaction.type.Transaction1559;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A node and the command's account against the replies of real providers, in virtual time. */
class RealRepliesTest {
  private static final SecretHash HASH = new SecretHash("ab".repeat(32));
  private static final String SEND = "eth_sendRawTransaction";
  private static final String ANY = "eth_";
  private static final int ALWAYS = Integer.MAX_VALUE;
  private static final BigInteger GWEI = BigInteger.TEN.pow(9);
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private final MemoryRegistry registry = new MemoryRegistry().withPeers(3);
  private final ScriptedProvider provider = ScriptedProvider.answering(registry);
  private final ManualTime time = new ManualTime();
  private final Scheduler pauses =
      new SkippedPauses(TestParts.scheduler(Runnable::run), time::advance);
  private final RpcTransport.Factory transports = (url, timeout, most) -> provider.transport();
  private final ChainSettings settings = ChainSettings.at(URI.create("http://provider.example"));
  private final Web3Chain node =
      new Web3Chain(
          settings.build(),
          new KeystoreTee(TeeKeys.generate(CRYPTO), CRYPTO),
          time,
          time,
          transports,
          pauses,
          ChainListener.NONE);
  private final Account account =
      new Account(
          new PatientRpc(
              JsonRpc.toAll(settings.build(), transports, pauses, time, ChainListener.NONE).get(0)),
          WalletKey.generate(CRYPTO));

  static Stream<RealReply> rateLimits() {
    return RealReply.meaning("rate_limit");
  }

  static Stream<RealReply> quotas() {
    return RealReply.meaning("quota");
  }

  static Stream<RealReply> passing() {
    return Stream.concat(rateLimits(), RealReply.meaning("backend"));
  }

  static Stream<RealReply> underpriced() {
    return RealReply.meaning("underpriced");
  }

  static Stream<RealReply> replacements() {
    return RealReply.meaning("underpriced_replacement");
  }

  @ParameterizedTest
  @ValueSource(strings = {ANY, "eth_getBlockByNumber", "eth_call"})
  void nodeNamesALightClientThatIsOutOfSync(String method) {
    RealReply.meaning("out_of_sync").findFirst().orElseThrow().answer(provider, method, ALWAYS);

    assertThatThrownBy(node::read)
        .hasMessageContaining("the light client is out of sync: 61 seconds behind");
  }

  @ParameterizedTest
  @MethodSource("passing")
  void nodeReadsEverythingInOneTick(RealReply reply) {
    reply.answer(provider, "eth_call", 3);

    ChainSnapshot snapshot = node.read();

    assertThat(snapshot.members()).hasSize(3);
    assertThat(snapshot.unknown()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("rateLimits")
  void nodeSlowsDownAndReportsARateLimit(RealReply reply) {
    reply.answer(provider, ANY, ALWAYS);
    long start = time.nanos();

    assertThatThrownBy(node::read).hasMessageFindingMatch("rate limit|HTTP status 429");

    assertThat(provider.requests()).isLessThanOrEqualTo(1 + (int) seconds(start));
  }

  @ParameterizedTest
  @MethodSource("rateLimits")
  void nodeLearnsTheChainsId(RealReply reply) {
    reply.answer(provider, ANY, 2);

    assertThat(node.chainId()).isEqualTo(registry.chainId);
  }

  @ParameterizedTest
  @MethodSource("quotas")
  void nodeReportsAnExhaustedQuotaAtEveryTickWithoutRetries(RealReply reply) {
    node.read();
    provider.forget();
    reply.answer(provider, ANY, ALWAYS);

    for (int tick = 1; tick <= 5; tick++) {
      assertThatThrownBy(node::read)
          .isInstanceOf(ChainException.class)
          .hasMessageContaining("quota of calls is used up")
          .hasMessageNotContaining("http");
      assertThat(provider.requests()).isEqualTo(tick);
      time.advance(Duration.ofMinutes(1));
    }

    provider.behave();
    assertThat(node.read().members()).hasSize(3);
  }

  @ParameterizedTest
  @MethodSource("quotas")
  void quotaIsStillNamedWhileRetryAfterLasts(RealReply reply) {
    provider.follow(batch -> reply.to(batch).with("Retry-After", "300"));

    assertThatThrownBy(node::read).hasMessageContaining("quota");
    assertThatThrownBy(node::read).hasMessageContaining("quota");
  }

  @ParameterizedTest
  @MethodSource("rateLimits")
  void nodeSendsTheSameBytesAgainWithinTheTick(RealReply reply) {
    reply.answer(provider, SEND, 2);

    assertThat(node.submit(HASH).detail()).contains("the transaction is sent");

    assertThat(sent()).hasSize(3).containsOnly(sent().get(0));
  }

  @ParameterizedTest
  @MethodSource({"rateLimits", "quotas"})
  void nodeDoesNotRaiseItsFeesBecauseOfALimit(RealReply reply) {
    reply.answer(provider, SEND, ALWAYS);
    for (int tick = 0; tick < 3; tick++) {
      Submission waiting = node.submit(HASH);
      assertThat(waiting.state()).isEqualTo(Submission.State.PENDING);
      assertThat(waiting.detail()).containsPattern("rate limit|quota");
      time.advance(ChainSettings.RESUBMIT_AFTER);
    }
    provider.behave();

    assertThat(node.submit(HASH).detail()).contains("the transaction is sent");
    assertThat(node.submit(HASH).detail()).contains("has been waiting");

    assertThat(sent()).containsOnly(sent().get(0));
  }

  @ParameterizedTest
  @MethodSource("rateLimits")
  void accountPaysTwiceAlthoughTwoOfThreeRequestsAreLimited(RealReply reply) {
    AtomicInteger requests = new AtomicInteger();
    provider.follow(
        batch -> requests.incrementAndGet() % 3 == 0 ? provider.proper(batch) : reply.to(batch));

    pay();
    registry.methods.put("eth_getTransactionCount", result("0x8"));
    pay();

    assertThat(sent()).hasSize(6);
    assertThat(sent().stream().distinct()).hasSize(2);
  }

  @ParameterizedTest
  @MethodSource("passing")
  void accountRepeatsAReadAndATransaction(RealReply reply) {
    reply.answer(provider, ANY, 2);
    assertThat(account.balance()).isEqualTo(BigInteger.TEN.pow(18));

    reply.answer(provider, SEND, 2);
    pay();

    assertThat(sent()).hasSize(3).containsOnly(sent().get(0));
  }

  @ParameterizedTest
  @MethodSource({"rateLimits", "quotas"})
  void accountNamesALimitThatLastsAndDoesNotClaimToHaveSent(RealReply reply) {
    reply.answer(provider, SEND, ALWAYS);
    long start = time.nanos();

    assertThatThrownBy(this::pay)
        .hasMessageMatching(".*(rate limit|quota).*; transaction 0x\\w{64} was not accepted");

    assertThat(seconds(start)).isLessThan(120);
    assertThat(sent()).hasSizeLessThan(20);
  }

  @ParameterizedTest
  @MethodSource("quotas")
  void accountNamesItsTransactionIfTheQuotaEndsAfterItWasSent(RealReply reply) {
    reply.answer(provider, "eth_getTransactionReceipt", ALWAYS);

    assertThatThrownBy(this::pay).hasMessageMatching(".*quota.* 0x\\w{64} was sent: look for it.*");
  }

  @Test
  void accountWaitsAsLongAsRetryAfterSays() {
    provider.follow(
        batch -> {
          provider.behave();
          return Reply.of(429, "").with("Retry-After", "60");
        });
    long start = time.nanos();

    assertThat(account.balance()).isPositive();

    assertThat(seconds(start)).isBetween(60L, 62L);
    assertThat(provider.requests()).isEqualTo(2);
  }

  @Test
  void accountThatGetsNoAnswerToItsTransactionSaysSoAtOnce() {
    registry.methods.put(SEND, ScriptedProvider.nullResult());

    assertThatThrownBy(this::pay).hasMessageContaining("may have been sent");

    assertThat(sent()).hasSizeGreaterThan(1).containsOnly(sent().get(0));
  }

  @Test
  void transactionThatArrivedDespiteALimitIsNotTakenForAnother() {
    registry.methods.put(SEND, ScriptedProvider.error(-32000, "nonce too low", ""));
    registry.methods.put("eth_getTransactionByHash", result(JSON.createObjectNode()));
    rateLimits().findFirst().orElseThrow().answer(provider, SEND, 1);

    assertThat(pay().hash()).startsWith("0x");
  }

  @ParameterizedTest
  @ValueSource(longs = {25, 5_000})
  void suggestedTipCountsUpToTheCeilingAlthoughRecentBlocksPaidNone(long gwei) {
    ObjectNode history = JSON.createObjectNode();
    history.putArray("baseFeePerGas").add("0x7");
    history.putArray("reward").addArray().add("0x0");
    registry.methods.put("eth_feeHistory", result(history));
    registry.methods.put("eth_maxPriorityFeePerGas", result("0x" + gwei(gwei).toString(16)));

    node.submit(HASH);
    pay();

    assertThat(tips()).hasSize(2).containsOnly(gwei(Math.min(gwei, 100)));
  }

  @Test
  void minimumTipThatARefusalNamesIsOfferedNext() {
    RealReply polygon = underpriced().findFirst().orElseThrow();

    polygon.answer(provider, SEND, 1);
    node.submit(HASH);
    node.submit(HASH);
    polygon.answer(provider, SEND, 1);
    pay();

    assertThat(tips()).containsExactly(gwei(1), gwei(25), gwei(1), gwei(25));
  }

  @ParameterizedTest
  @MethodSource("underpriced")
  void underpricedTransactionIsNotTakenForAPendingOne(RealReply reply) {
    reply.answer(provider, SEND, ALWAYS);

    assertThatThrownBy(this::pay)
        .hasMessageContainingAll("its fees are too low", "a tip of")
        .hasMessageNotContaining("pending");
  }

  @ParameterizedTest
  @MethodSource("replacements")
  void underpricedReplacementMeansAPendingTransaction(RealReply reply) {
    reply.answer(provider, SEND, ALWAYS);

    assertThatThrownBy(this::pay).hasMessageContaining("another transaction of this account");
    assertThat(sent()).hasSize(1);
  }

  private Account.Receipt pay() {
    registry.methods.put(
        "eth_getTransactionReceipt",
        result(JSON.createObjectNode().put("status", "0x1").put("blockNumber", "0x9")));
    return account.send(
        Optional.of(Structs.wallet(2)), "0x", BigInteger.ONE, Duration.ofMinutes(10), hash -> {});
  }

  private List<String> sent() {
    return provider.calls(SEND).stream()
        .map(call -> call.at("/params/0"))
        .map(JsonNode::asString)
        .toList();
  }

  private List<BigInteger> tips() {
    return sent().stream()
        .map(raw -> (Transaction1559) TransactionDecoder.decode(raw).getTransaction())
        .map(Transaction1559::getMaxPriorityFeePerGas)
        .toList();
  }

  private long seconds(long since) {
    return Duration.ofNanos(time.nanos() - since).toSeconds();
  }

  private static BigInteger gwei(long count) {
    return GWEI.multiply(BigInteger.valueOf(count));
  }
}
