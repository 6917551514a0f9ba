package io.novakms.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.WalletKey;
import io.novakms.registrar.Account;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.testing.LocalServer;
import io.novakms.testing.Members;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.web3j.crypto.TransactionDecoder;
import tools.jackson.databind.node.ObjectNode;

/** What the contracts' tool says where the owner's transaction does not go through. */
class AccountTest {
  private static final Executor THREADS = task -> new Thread(task).start();
  private static final String SEND = "eth_sendRawTransaction";
  private static final String RECEIPT = "eth_getTransactionReceipt";

  private final MemoryRegistry chain = new MemoryRegistry();
  private final Map<String, ObjectNode> answers = chain.methods;
  private final AtomicLong nanos = new AtomicLong();
  private Runnable whileItWaits = () -> {};
  @AutoClose private final ScriptedProvider node = ScriptedProvider.answering(chain);

  @AutoClose
  private final JsonRpc rpc = ChainSettings.at(node.url()).clients(THREADS, this::nanos).get(0);

  private final Account account =
      new Account(new PatientRpc(rpc), WalletKey.generate(CryptoProviders.available()));

  /** A chain without a history of fees, on which the account has one ether. */
  AccountTest() {
    answers.put(RECEIPT, receipt("0x1"));
  }

  @Test
  void historyOfFeesThatCantBeReadIsNotNeeded() {
    answers.put("eth_feeHistory", object("oldestBlock", "0x1"));

    assertThat(send().hash()).matches("0x[0-9a-f]{64}");
  }

  @Test
  void refusedOfferWithoutFeesIsReportedAsALackOfFunds() {
    answers.put("eth_getBlockByNumber", object("baseFeePerGas", "0x0"));
    answers.put("eth_getBalance", ScriptedProvider.result("0x1"));
    answers.put(SEND, ScriptedProvider.error(-32000, "transaction underpriced", ""));

    assertThatThrownBy(this::send).hasMessageContaining("can't pay for it");
    assertThat(node.calls(SEND)).hasSize(1);
  }

  @Test
  void chainWithoutFeesGetsNothing() {
    answers.put("eth_getBlockByNumber", object("number", "0x1"));

    assertThatThrownBy(this::send).hasMessageContaining("shows no fees");
    assertThat(node.calls(SEND)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "eth_estimateGas, insufficient funds, it has 1 ether. Nothing was sent",
    SEND + ", insufficient funds, it has 1 ether. Nothing was sent",
    SEND + ", nonce too low, another transaction of this account is pending",
    SEND + ", replacement transaction underpriced, another transaction of this account",
    "eth_estimateGas, gas required exceeds allowance (11500000), Raise the chain's gas limit",
    "eth_estimateGas, contract creation code storage out of gas, Raise the chain's gas limit",
    SEND + ", exceeds block gas limit, Raise the chain's gas limit",
    SEND + ", tx fee (1.20 ether) exceeds the configured cap (1.00 ether), when gas is cheaper",
    SEND + ", invalid sender, refused the transaction"
  })
  void refusalOfTheChainIsNamed(String method, String error, String words) {
    answers.put(method, ScriptedProvider.error(-32000, error, ""));

    assertThatThrownBy(this::send).hasMessageContaining(words);
    assertThat(node.calls(RECEIPT)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"8000000, 10000000", "15000000, 15750000", "15900000, 15900000"})
  void marginOfGasFitsIntoABlock(long estimate, long limit) {
    ObjectNode block = object("gasLimit", "0x" + Long.toHexString(16_000_000));
    block.withObjectProperty("result").put("baseFeePerGas", "0x1");
    answers.put("eth_getBlockByNumber", block);
    answers.put("eth_estimateGas", ScriptedProvider.result("0x" + Long.toHexString(estimate)));

    send();

    String raw = node.calls(SEND).get(0).at("/params/0").asString();
    assertThat(TransactionDecoder.decode(raw).getGasLimit()).isEqualTo(limit);
  }

  @Test
  void transactionThatFailedIsNoSuccess() {
    answers.put(RECEIPT, receipt("0x0"));

    assertThatThrownBy(this::send)
        .hasMessageMatching("transaction 0x\\w{64} was mined, and failed.*");
  }

  @Test
  void transactionThatIsNotMinedIsSentOnceAndNamed() {
    answers.put(RECEIPT, ScriptedProvider.nullResult());

    assertThatThrownBy(this::send)
        .hasMessageMatching("transaction 0x\\w{64} was sent, and is not mined after 5 s.*");
    assertThat(node.calls(SEND)).hasSize(1);
  }

  @Test
  void nodeThatFailsAfterTheTransactionWasSentIsNoFailureOfIt() {
    node.misbehave(
        (exchange, batch) -> {
          boolean isReceipt = batch.toString().contains(RECEIPT);
          LocalServer.send(
              exchange,
              isReceipt ? 500 : 200,
              isReceipt ? "" : node.properAnswer(batch).toString());
        });

    assertThatThrownBy(this::send).hasMessageContaining("look for it before you try again");
    assertThat(node.calls(SEND)).hasSize(1);
  }

  @Test
  void providerThatStaysBehindTheLastTransactionIsNamedAfterABoundedWait() {
    answers.put("eth_blockNumber", ScriptedProvider.result("0x8"));
    send();
    whileItWaits = () -> nanos.addAndGet(Duration.ofMinutes(3).toNanos());

    assertThatThrownBy(account::balance).hasMessageContaining("stays at block 8, behind block 9");
  }

  @Test
  void receiptWithoutALogOfTheContractGivesNoNumber() {
    assertThatThrownBy(() -> send().topic(Members.wallet(2), 1))
        .hasMessageContaining("wrote no log");
  }

  @Test
  void interruptEndsTheWaitForATransactionAndStays() {
    answers.put(RECEIPT, ScriptedProvider.nullResult());
    whileItWaits = Thread.currentThread()::interrupt;

    Throwable failure = catchThrowable(this::send);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).hasMessageContaining("interrupted while");
  }

  private long nanos() {
    whileItWaits.run();
    return nanos.addAndGet(Duration.ofSeconds(3).toNanos());
  }

  private Account.Receipt send() {
    return account.send(
        Optional.of(Members.wallet(2)), "0x", BigInteger.ONE, Duration.ofSeconds(5), hash -> {});
  }

  private static ObjectNode receipt(String status) {
    return ScriptedProvider.result(
        ScriptedProvider.JSON.createObjectNode().put("status", status).put("blockNumber", "0x9"));
  }

  private static ObjectNode object(String field, String value) {
    return ScriptedProvider.result(ScriptedProvider.JSON.createObjectNode().put(field, value));
  }
}
