package io.novakms.registry;

import static io.novakms.registry.ChainSettings.RESUBMIT_AFTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.crypto.CryptoProviders;
import io.novakms.model.SecretHash;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.Quantity;
import io.novakms.registry.tx.Submission;
import io.novakms.registry.tx.Submission.State;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ManualTicker;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.TransactionDecoder;
import org.web3j.crypto.transaction.type.Transaction1559;
import org.web3j.utils.Numeric;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The transaction that sets the hash, on chains that anvil does not play. */
class SubmissionTest {
  private static final SecretHash HASH = new SecretHash("ab".repeat(32));
  private static final BigInteger GWEI = BigInteger.TEN.pow(9);

  private final MemoryRegistry registry = new MemoryRegistry();
  private final Map<String, ObjectNode> answers = registry.methods;
  @AutoClose private final ScriptedProvider node = ScriptedProvider.answering(this::answer);
  private final ManualTicker ticker = new ManualTicker();
  private final Tee tee =
      new KeystoreTee(TeeKeys.generate(CryptoProviders.available()), CryptoProviders.available());

  @AutoClose
  private final Web3Chain chain =
      ChainSettings.at(node.url()).open(tee, Clock.systemUTC(), ticker, pause -> {});

  SubmissionTest() {
    registry.chainId = 1;
    ObjectNode block = ScriptedProvider.JSON.createObjectNode();
    answers.put(
        "eth_getBlockByNumber",
        ScriptedProvider.result(block.put("baseFeePerGas", Numeric.encodeQuantity(gwei(10)))));
    answers.put(
        "eth_maxPriorityFeePerGas", ScriptedProvider.result(Numeric.encodeQuantity(gwei(3))));
  }

  /** What Helios answers: it has no fee history, and no block that is pending. */
  private ObjectNode answer(JsonNode call) {
    if (call.path("params").path(1).asString("").equals("pending")) {
      return ScriptedProvider.error(-32602, "could not parse block tag", "");
    }
    return registry.apply(call);
  }

  private void nonce(long next) {
    answers.put("eth_getTransactionCount", ScriptedProvider.result(Quantity.of(next)));
  }

  private static BigInteger gwei(long count) {
    return GWEI.multiply(BigInteger.valueOf(count));
  }

  private void assertPending() {
    Submission submission = chain.submit(HASH);
    assertThat(submission.state()).as(submission.detail()).isEqualTo(State.PENDING);
  }

  private List<Transaction1559> sent() {
    return node.calls("eth_sendRawTransaction").stream()
        .map(call -> TransactionDecoder.decode(call.path("params").path(0).asString("")))
        .map(transaction -> (Transaction1559) transaction.getTransaction())
        .toList();
  }

  private List<Long> sentNonces() {
    return sent().stream().map(transaction -> transaction.getNonce().longValueExact()).toList();
  }

  @Test
  void lightClientWithoutFeeHistoryAndPendingBlockIsEnough() {
    assertPending();

    assertThat(sentNonces()).containsExactly(7L);
    assertThat(sent().get(0).getMaxPriorityFeePerGas()).isEqualTo(gwei(3));
    assertThat(sent().get(0).getMaxFeePerGas()).isEqualTo(gwei(23));
    assertThat(node.requests()).isEqualTo(2);
  }

  @Test
  void raceThatWasLostForAnEarlierHashDoesNotDelayTheNextOne() {
    assertPending();
    nonce(8);
    ObjectNode failed = ScriptedProvider.JSON.createObjectNode().put("status", "0x0");
    answers.put("eth_getTransactionReceipt", ScriptedProvider.result(failed));

    Submission next = chain.submit(new SecretHash("cd".repeat(32)));

    assertThat(next.state()).as(next.detail()).isEqualTo(State.PENDING);
    assertThat(sentNonces()).containsExactly(7L, 8L);
  }

  @Test
  void makersGetOneGweiWhereTheNodeSuggestsNothing() {
    answers.remove("eth_maxPriorityFeePerGas");

    assertPending();

    assertThat(sent().get(0).getMaxPriorityFeePerGas()).isEqualTo(gwei(1));
    assertThat(sent().get(0).getMaxFeePerGas()).isEqualTo(gwei(21));
  }

  @Test
  void blockWithoutBaseFeeIsReported() {
    answers.put(
        "eth_getBlockByNumber", ScriptedProvider.result(ScriptedProvider.JSON.createObjectNode()));

    assertThatExceptionOfType(ChainException.class)
        .isThrownBy(() -> chain.submit(HASH))
        .withMessageContaining("EIP-1559");
  }

  @ParameterizedTest
  @CsvSource({"eth_getTransactionCount", "eth_chainId"})
  void whatNothingReplacesIsADoubt(String method) {
    answers.put(method, ScriptedProvider.error(-32601, "Method not found", ""));

    assertThatExceptionOfType(ChainException.class)
        .isThrownBy(() -> chain.submit(HASH))
        .withMessageContaining("-32601");
    assertThat(sent()).isEmpty();
  }

  @Test
  void gapThatAReorganisationLeavesIsFilled() {
    assertPending();
    nonce(6);
    assertPending();
    ticker.advance(RESUBMIT_AFTER);

    assertPending();

    assertThat(sentNonces()).startsWith(7L).endsWith(6L);
    nonce(6);
    ticker.advance(RESUBMIT_AFTER);
    assertPending();
    assertThat(sentNonces().subList(1, sentNonces().size())).containsOnly(6L);
  }

  @Test
  void nodeThatLagsBehindForAMomentLeavesNoGap() {
    assertPending();
    ticker.advance(RESUBMIT_AFTER.minusSeconds(2));
    nonce(6);
    assertPending();
    nonce(7);
    ticker.advance(Duration.ofSeconds(1));
    assertPending();
    nonce(6);
    ticker.advance(RESUBMIT_AFTER.minusSeconds(1));
    assertPending();

    assertThat(sentNonces()).containsOnly(7L);
  }

  /** What providers give in place of a fee history. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "{}",
        "[]",
        "{\"baseFeePerGas\":null,\"reward\":null}",
        "{\"baseFeePerGas\":[],\"reward\":[]}",
        "{\"baseFeePerGas\":[\"-0x1\"],\"reward\":[[\"-0x1\"]]}",
        "{\"baseFeePerGas\":[\"a lot\"]}",
      })
  void historyThatSaysNothingIsDoneWithout(String history) throws JacksonException {
    answers.put("eth_feeHistory", ScriptedProvider.result(ScriptedProvider.JSON.readTree(history)));

    assertPending();

    assertThat(sent().get(0).getMaxFeePerGas()).isEqualTo(gwei(23));
  }

  @Test
  void rewardThatSaysNothingLeavesTheOthers() throws JacksonException {
    answers.put("eth_maxPriorityFeePerGas", ScriptedProvider.result(Numeric.encodeQuantity(GWEI)));
    answers.put(
        "eth_feeHistory",
        ScriptedProvider.result(
            ScriptedProvider.JSON.readTree(
                "{\"baseFeePerGas\":[\"0x1\",\"0x2540be400\"],"
                    + "\"reward\":[[\"-0x1\"],null,[\"0x77359400\"]]}")));

    assertPending();

    assertThat(sent().get(0).getMaxPriorityFeePerGas()).isEqualTo(gwei(2));
  }

  @ParameterizedTest
  @CsvSource({
    "-32009,Gas price below configured minimum gas price",
    "-32000,transaction underpriced",
  })
  void nodeThatAsksForMoreGetsMoreUntilItTakesIt(int code, String message) {
    answers.put("eth_sendRawTransaction", ScriptedProvider.error(code, message, ""));
    assertPending();
    assertPending();
    answers.put("eth_sendRawTransaction", ScriptedProvider.result("0x00"));
    assertPending();

    assertThat(sentNonces()).containsOnly(7L).hasSize(3);
    assertThat(sent()).map(Transaction1559::getMaxFeePerGas).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void replacementThatIsRefusedInUnknownWordsOffersMoreTheNextTime() {
    assertPending();
    answers.put("eth_sendRawTransaction", ScriptedProvider.error(-32000, "whatever", ""));
    ticker.advance(RESUBMIT_AFTER);
    assertPending();
    assertPending();

    assertThat(sentNonces()).containsOnly(7L).hasSize(3);
    assertThat(sent()).map(Transaction1559::getMaxFeePerGas).isSorted().doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(strings = {"eth_estimateGas", "eth_sendRawTransaction"})
  void walletThatCantPayIsSaidInWhateverWords(String method) {
    answers.put(method, ScriptedProvider.error(-32004, "Upfront cost exceeds account balance", ""));

    assertThat(chain.submit(HASH).state()).isEqualTo(State.UNPAYABLE);
    answers.put("eth_estimateGas", ScriptedProvider.result("0xc350"));
    answers.put("eth_sendRawTransaction", ScriptedProvider.result("0x00"));
    assertPending();
    assertThat(sent()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"eth_getBalance", "eth_estimateGas", "eth_call", "eth_maxPriorityFeePerGas"})
  void whatTheNodeCantSayKeepsNothingFromBeingSent(String method) {
    answers.put(method, ScriptedProvider.nullResult());

    assertPending();

    assertThat(sentNonces()).containsExactly(7L);
  }

  @Test
  void nodeThatSaysNothingToATransactionGetsItAgain() {
    answers.put("eth_sendRawTransaction", ScriptedProvider.nullResult());
    assertPending();
    answers.put("eth_sendRawTransaction", ScriptedProvider.result("0x00"));
    assertPending();
    assertPending();

    assertThat(node.calls("eth_sendRawTransaction")).hasSize(2);
    assertThat(sent().get(1)).usingRecursiveComparison().isEqualTo(sent().get(0));
  }

  @Test
  void receiptThatIsNotAnsweredIsNeverTakenForNone() {
    assertPending();
    nonce(8);
    answers.put("eth_getTransactionReceipt", ScriptedProvider.error(429, "too many requests", ""));
    answers.put("eth_call", ScriptedProvider.error(3, "execution reverted", "0x"));

    assertPending();

    ObjectNode receipt = ScriptedProvider.JSON.createObjectNode().put("status", "0x1");
    answers.put("eth_getTransactionReceipt", ScriptedProvider.result(receipt));
    assertThat(chain.submit(HASH).state()).isEqualTo(State.MINED);
    answers.put(
        "eth_getTransactionReceipt", ScriptedProvider.result(receipt.deepCopy().putNull("status")));
    assertPending();
  }

  @Test
  void missingReceiptIsAwaitedFromTheMomentTheNonceIsUsed() {
    assertPending();
    ticker.advance(RESUBMIT_AFTER);
    nonce(8);
    answers.put("eth_call", ScriptedProvider.error(3, "execution reverted", "0x"));

    assertPending();
    ticker.advance(RESUBMIT_AFTER.minusSeconds(1));
    assertPending();
    ticker.advance(Duration.ofSeconds(1));

    assertThat(chain.submit(HASH).state()).isEqualTo(State.REVERTED);
    assertThat(sentNonces()).containsExactly(7L);
  }

  @Test
  void missingReceiptIsRequestedFromTheNextProvider() {
    ObjectNode receipt = ScriptedProvider.JSON.createObjectNode().put("status", "0x1");
    try (ScriptedProvider second =
            ScriptedProvider.answering(
                call ->
                    call.path("method").asString().equals("eth_getTransactionReceipt")
                        ? ScriptedProvider.result(receipt)
                        : answer(call));
        Web3Chain both =
            ChainSettings.at(List.of(node.url(), second.url()))
                .open(tee, Clock.systemUTC(), ticker, pause -> {})) {
      both.submit(HASH);
      nonce(8);
      answers.put("eth_call", ScriptedProvider.error(3, "execution reverted", "0x"));

      assertThat(both.submit(HASH).state()).isEqualTo(State.PENDING);
      assertThat(both.submit(HASH).state()).isEqualTo(State.MINED);
    }
  }

  @Test
  void hashThatWasResetIsSentAtOnceAlthoughTheProviderHasDroppedTheOldReceipt() {
    assertPending();
    nonce(8);

    assertPending();

    assertThat(sentNonces()).containsExactly(7L, 8L);
  }

  @Test
  void transactionThatOffersTheMostIsNotReplaced() {
    ObjectNode dear = ScriptedProvider.JSON.createObjectNode();
    dear.put("baseFeePerGas", Numeric.encodeQuantity(gwei(5_000)));
    answers.put("eth_getBlockByNumber", ScriptedProvider.result(dear));
    assertPending();
    ticker.advance(RESUBMIT_AFTER);

    assertThat(chain.submit(HASH).detail()).contains("offers this node's maximum fee");
    assertThat(sent()).map(Transaction1559::getMaxFeePerGas).containsOnly(gwei(2_000));
  }

  @Test
  void nonceThatAnotherTransactionTookIsFollowedByTheNext() {
    answers.put("eth_sendRawTransaction", ScriptedProvider.error(-32000, "nonce too low", ""));
    assertThat(chain.submit(HASH).detail()).contains("another transaction of this wallet");

    nonce(8);
    answers.put("eth_sendRawTransaction", ScriptedProvider.result("0x00"));
    assertPending();

    assertThat(sentNonces()).containsExactly(7L, 8L);
  }

  @Test
  void droppedConnectionsRaiseNoFee() {
    dropTransactionsWhile(() -> true);
    assertThatExceptionOfType(ChainException.class).isThrownBy(() -> chain.submit(HASH));
    resubmit(3);
    node.behave();
    resubmit(1);

    assertThat(chain.submit(HASH).detail()).contains("waiting to be mined for 0 s");
    assertThat(sent()).map(Transaction1559::getMaxFeePerGas).containsOnly(gwei(23));
  }

  @Test
  void connectionThatWasClosedAfterTheProbeDoesNotLoseTheTransaction() {
    dropTransactionsWhile(() -> sent().size() == 1);

    assertThat(chain.submit(HASH).detail()).contains("is sent");
  }

  @Test
  void unconfirmedTransactionIsReplacedOnlyIfTheBaseFeeOutgrowsIt() {
    answers.put("eth_sendRawTransaction", ScriptedProvider.nullResult());
    resubmit(3);
    baseFee(50);
    resubmit(3);

    assertThat(sent()).map(Transaction1559::getMaxFeePerGas).containsOnly(gwei(23), gwei(103));
  }

  @Test
  void transactionWithTheMaximumFeeIsSentAgain() {
    baseFee(5_000);

    resubmit(3);

    assertThat(sent()).hasSize(3).map(Transaction1559::getMaxFeePerGas).containsOnly(gwei(2_000));
  }

  @Test
  void anotherHashIsOfferedAfterTheMaximumFee() {
    baseFee(5_000);
    assertPending();
    baseFee(10);

    chain.submit(new SecretHash("cd".repeat(32)));

    assertThat(sent()).map(Transaction1559::getMaxFeePerGas).containsExactly(gwei(2_000), gwei(23));
    assertThat(sent().get(1).getData()).endsWith("cd".repeat(32));
    assertThat(sentNonces()).containsOnly(7L);
  }

  @Test
  void transactionIsSentAgainIfTheWalletCannotPayForAReplacement() {
    answers.put(
        "eth_getBalance", ScriptedProvider.result(Numeric.encodeQuantity(gwei(24 * 62_500))));
    assertPending();
    ticker.advance(RESUBMIT_AFTER);

    Submission again = chain.submit(HASH);

    assertThat(again.state()).isEqualTo(State.PENDING);
    assertThat(again.detail()).contains("needs more ether");
    assertThat(sent()).map(Transaction1559::getMaxFeePerGas).containsExactly(gwei(23), gwei(23));
  }

  @Test
  void emptyWalletIsAskedForEtherIfAChainWithoutBaseFeeDemandsATip() {
    baseFee(0);
    answers.put("eth_getBalance", ScriptedProvider.result("0x0"));
    answers.put(
        "eth_sendRawTransaction", ScriptedProvider.error(-32000, "transaction underpriced", ""));

    assertPending();

    assertThat(chain.submit(HASH).state()).isEqualTo(State.UNPAYABLE);
    assertThat(sent()).map(Transaction1559::getMaxFeePerGas).containsOnly(BigInteger.ZERO);
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 0x0, true", "0, 1, 0x5, true", "0, 0, 0x5, false", "1, 1, 0x0, false"})
  void emptyWalletCountsAsAbleToPayOnlyIfGasIsKnownToBeFree(
      long base, long sent, String price, boolean canPay) {
    baseFee(base);
    nonce(sent);
    answers.put("eth_getBalance", ScriptedProvider.result("0x0"));
    answers.put("eth_gasPrice", ScriptedProvider.result(price));

    assertThat(chain.whyUnpayable(tee.wallet()).isEmpty()).isEqualTo(canPay);
  }

  private void resubmit(int times) {
    for (int i = 0; i < times; i++) {
      ticker.advance(RESUBMIT_AFTER);
      assertPending();
    }
  }

  private void baseFee(long inGwei) {
    ObjectNode block = ScriptedProvider.JSON.createObjectNode();
    block.put("baseFeePerGas", Numeric.encodeQuantity(gwei(inGwei)));
    answers.put("eth_getBlockByNumber", ScriptedProvider.result(block));
  }

  private void dropTransactionsWhile(BooleanSupplier condition) {
    node.follow(
        request -> {
          if (request.toString().contains("eth_sendRawTransaction") && condition.getAsBoolean()) {
            throw new IOException("connection dropped");
          }
          return node.proper(request);
        });
  }
}
