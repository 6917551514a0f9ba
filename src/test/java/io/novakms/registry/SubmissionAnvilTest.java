package io.novakms.registry;

import static io.novakms.devnet.DevChain.FIRST_VERSION;
import static io.novakms.devnet.DevChain.ONE_ETHER;
import static io.novakms.registry.ChainSettings.RESUBMIT_AFTER;
import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.novakms.crypto.CryptoProviders;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.Hex;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.KmsRegistryContract;
import io.novakms.registry.rpc.Quantity;
import io.novakms.registry.tx.Submission;
import io.novakms.registry.tx.Submission.State;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.LocalServer;
import io.novakms.testing.ManualTicker;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.web3j.utils.Numeric;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The transaction that sets the hash, on a real EVM, through good and bad times. */
@Tag("ci")
class SubmissionAnvilTest {
  private static final SecretHash HASH = new SecretHash("ab".repeat(32));
  private static final SecretHash OTHER_HASH = new SecretHash("cd".repeat(32));

  /** Where {@code KMSRegistry} has the hash: behind its owner, and who may become that. */
  private static final String MASTER_SECRET_HASH_SLOT = "0x2";

  private static final Wallet OTHER_NODE = wallet(5);

  private static final List<String> CHANGED_BY_MINING =
      List.of(
          "eth_call",
          "eth_estimateGas",
          "eth_getTransactionCount",
          "eth_getBlockByNumber",
          "eth_getTransactionReceipt");

  // One for each test: some of them stop it, or stop it mining.
  private final Anvil anvil = Anvil.start();
  private final ScriptedProvider node = ScriptedProvider.inFrontOf(anvil.url());
  private final DevChain contracts = DevChain.deploy(anvil.url());
  private final ManualTicker ticker = new ManualTicker();
  private final Tee tee =
      new KeystoreTee(TeeKeys.generate(CryptoProviders.available()), CryptoProviders.available());
  private Web3Chain chain = open();
  private BigInteger instance;

  @BeforeEach
  void register() {
    instance = register(tee.wallet());
    register(OTHER_NODE);
    contracts.impersonate(OTHER_NODE);
    contracts.fund(tee.wallet(), ONE_ETHER);
  }

  @AfterEach
  void close() {
    chain.close();
    node.close();
    anvil.close();
  }

  private Web3Chain open() {
    return ChainSettings.at(node.url(), contracts)
        .with(Duration.ofSeconds(5))
        .open(tee, Clock.systemUTC(), ticker, pause -> {});
  }

  private BigInteger register(Wallet wallet) {
    return contracts.registerInstance(
        contracts.kmsAppId(),
        FIRST_VERSION,
        NewInstance.verified(wallet, "https://node.example", Hex.decode(Structs.TEE_PUBLIC_KEY)));
  }

  private void stopMining() {
    contracts.rpc().call("evm_setAutomine", false);
  }

  /** No transaction reaches the chain from now on: each gets {@code answer}. */
  private void answerTransactionsWith(ObjectNode answer) {
    String lie = "[" + answer.put("id", 1) + "]";
    node.misbehave(
        (exchange, batch) -> {
          boolean sending = batch.toString().contains("eth_sendRawTransaction");
          LocalServer.send(exchange, 200, sending ? lie : node.properAnswer(batch).toString());
        });
  }

  private List<String> sentTransactions() {
    return node.calls("eth_sendRawTransaction").stream()
        .map(call -> call.path("params").path(0).asString())
        .toList();
  }

  private JsonNode transaction(String hash) {
    return contracts.rpc().call("eth_getTransactionByHash", hash);
  }

  private long minedTransactions() {
    return Contract.number(
            contracts.rpc().call("eth_getTransactionCount", tee.wallet().address(), "latest"))
        .longValueExact();
  }

  /** The chain mines what it takes at once, but says that it took it a moment before. */
  private Submission awaitMined() {
    return await().until(() -> chain.submit(HASH), submission -> submission.state() == State.MINED);
  }

  private Submission assertSubmitted(State state) {
    Submission submission = chain.submit(HASH);
    assertThat(submission.state()).as(submission.detail()).isEqualTo(state);
    assertThat(submission.detail()).isNotBlank();
    return submission;
  }

  @Test
  void hashGetsOntoTheChain() {
    Submission sent = assertSubmitted(State.PENDING);

    Submission mined = awaitMined();

    assertThat(mined.transactionHash()).isEqualTo(sent.transactionHash());
    assertThat(contracts.masterSecretHash()).contains(HASH);
    assertThat(chain.read().masterSecretHash()).contains(HASH);
    JsonNode transaction = transaction(mined.transactionHash());
    assertThat(transaction.path("from").asString()).isEqualTo(tee.wallet().address());
    assertThat(transaction.path("type").asString()).isEqualTo("0x2");
    assertThat(transaction.path("value").asString()).isEqualTo("0x0");
  }

  @Test
  void nothingIsSentTwiceWhileItIsPending() {
    stopMining();
    Submission first = assertSubmitted(State.PENDING);

    for (int tick = 0; tick < 5; tick++) {
      ticker.advance(Duration.ofSeconds(10));
      assertThat(assertSubmitted(State.PENDING).transactionHash())
          .isEqualTo(first.transactionHash());
    }
    assertThat(sentTransactions()).hasSize(1);
    contracts.mine(1);

    assertSubmitted(State.MINED);
    assertThat(sentTransactions()).hasSize(1);
    assertThat(minedTransactions()).isEqualTo(1);
  }

  @Test
  void minedStaysMinedUntilTheChainIsReadAgain() {
    assertSubmitted(State.PENDING);
    awaitMined();

    for (int tick = 0; tick < 3; tick++) {
      assertSubmitted(State.MINED);
      contracts.mine(3);
    }
    assertThat(sentTransactions()).hasSize(1);
  }

  @Test
  void transactionThatStaysUnminedIsReplacedByOneWithHigherFees() {
    stopMining();
    Submission first = assertSubmitted(State.PENDING);
    ticker.advance(RESUBMIT_AFTER);

    Submission second = assertSubmitted(State.PENDING);

    assertThat(second.transactionHash()).isNotEqualTo(first.transactionHash());
    JsonNode replacement = transaction(second.transactionHash());
    assertThat(transaction(first.transactionHash()).isNull()).as("the pool has one").isTrue();
    assertThat(replacement.path("nonce").asString()).isEqualTo("0x0");
    assertThat(assertSubmitted(State.PENDING))
        .extracting(Submission::transactionHash)
        .isEqualTo(second.transactionHash());
    assertThat(sentTransactions()).hasSize(2);
    contracts.mine(1);

    assertThat(assertSubmitted(State.MINED).transactionHash()).isEqualTo(second.transactionHash());
    assertThat(minedTransactions()).isEqualTo(1);
  }

  @Test
  void originalThatIsMinedAfterAllCounts() {
    stopMining();
    Submission first = assertSubmitted(State.PENDING);
    ticker.advance(RESUBMIT_AFTER);
    // The replacement gets lost on its way, although the node says that it took it.
    answerTransactionsWith(ScriptedProvider.result("0x00"));
    assertThat(assertSubmitted(State.PENDING).transactionHash())
        .isNotEqualTo(first.transactionHash());
    node.behave();
    contracts.mine(1);

    assertThat(assertSubmitted(State.MINED).transactionHash()).isEqualTo(first.transactionHash());
  }

  @Test
  void nodeOnADeprecatedVersionIsRefusedWithoutSendingAnything() {
    contracts.setVersionStatus(contracts.kmsAppId(), FIRST_VERSION, VersionStatus.DEPRECATED);

    Submission submission = assertSubmitted(State.REVERTED);

    assertThat(submission.detail()).startsWith("NotAuthorizedToSetHash");
    assertThat(submission.transactionHash()).isEmpty();
    assertThat(sentTransactions()).isEmpty();
  }

  @Test
  void refusalIsNotForEver() {
    contracts.setInstanceStatus(instance, InstanceStatus.STOPPED);
    assertSubmitted(State.REVERTED);
    contracts.setInstanceStatus(instance, InstanceStatus.ACTIVE);

    assertSubmitted(State.PENDING);
    awaitMined();
  }

  @Test
  void hashThatAnotherNodeHasSetIsReported() {
    setAsAnotherNode();
    await().until(() -> contracts.masterSecretHash().isPresent());

    Submission submission = assertSubmitted(State.REVERTED);

    assertThat(submission.detail()).startsWith("MasterSecretHashAlreadySet");
    assertThat(sentTransactions()).isEmpty();
  }

  @Test
  void lostRaceIsReadFromTheReceipt() {
    stopMining();
    Submission sent = assertSubmitted(State.PENDING);
    setAsAnotherNode();
    contracts.mine(1);
    assertThat(contracts.masterSecretHash()).contains(OTHER_HASH);

    Submission submission = assertSubmitted(State.REVERTED);

    assertThat(submission.transactionHash()).isEqualTo(sent.transactionHash());
    assertThat(submission.detail()).startsWith("MasterSecretHashAlreadySet");
    assertThat(assertSubmitted(State.REVERTED).transactionHash()).isEmpty();
    assertThat(sentTransactions()).hasSize(1);
  }

  /** Another node's transaction, ahead of all that wait. */
  private void setAsAnotherNode() {
    Wallet kms = contracts.kmsRegistry().address();
    Map<String, String> transaction =
        Map.of(
            "from",
            OTHER_NODE.address(),
            "to",
            kms.address(),
            "gas",
            "0x30d40",
            "maxPriorityFeePerGas",
            "0x2540be400",
            "maxFeePerGas",
            "0x4a817c800",
            "data",
            new KmsRegistryContract(kms).setMasterSecretHash(OTHER_HASH));
    contracts.rpc().call("eth_sendTransaction", transaction);
  }

  @Test
  void hashThatIsResetIsSentAgain() {
    Submission first = assertSubmitted(State.PENDING);
    awaitMined();
    contracts.resetMasterSecretHash();

    Submission second = assertSubmitted(State.PENDING);
    assertThat(second.transactionHash()).isNotEqualTo(first.transactionHash());
    awaitMined();

    assertThat(contracts.masterSecretHash()).contains(HASH);
    assertThat(minedTransactions()).isEqualTo(2);
  }

  @Test
  void anotherHashReplacesWhatWaitsAtOnce() {
    stopMining();
    chain.submit(OTHER_HASH);

    Submission second = assertSubmitted(State.PENDING);
    contracts.mine(1);

    assertThat(assertSubmitted(State.MINED).transactionHash()).isEqualTo(second.transactionHash());
    assertThat(contracts.masterSecretHash()).contains(HASH);
    assertThat(minedTransactions()).isEqualTo(1);
  }

  @Test
  void anotherHashThatIsMinedAlreadyIsNoSuccess() {
    chain.submit(OTHER_HASH);
    await().until(() -> minedTransactions() == 1);

    assertThat(assertSubmitted(State.REVERTED).detail()).startsWith("MasterSecretHashAlreadySet");
  }

  @Test
  void walletThatCannotPayIsNamedUntilItCan() {
    contracts.fund(tee.wallet(), BigInteger.TEN);

    Submission submission = assertSubmitted(State.UNPAYABLE);

    assertThat(submission.detail()).contains(tee.wallet().address()).contains("it has 10 wei");
    assertThat(sentTransactions()).isEmpty();
    contracts.fund(tee.wallet(), ONE_ETHER);
    assertSubmitted(State.PENDING);
    awaitMined();
  }

  @Test
  void transactionSurvivesThatTheChainIsAwayAndForgetsIt() {
    stopMining();
    Submission sent = assertSubmitted(State.PENDING);
    anvil.stop();
    assertThatExceptionOfType(ChainException.class).isThrownBy(() -> chain.submit(HASH));
    assertThatExceptionOfType(ChainException.class).isThrownBy(() -> chain.submit(HASH));
    anvil.restart();

    Submission again = assertSubmitted(State.PENDING);

    assertThat(again.transactionHash()).isEqualTo(sent.transactionHash());
    assertThat(Set.copyOf(sentTransactions())).hasSize(1);
    assertThat(awaitMined().transactionHash()).isEqualTo(sent.transactionHash());
    assertThat(minedTransactions()).isEqualTo(1);
  }

  /** A provider answers the calls of a batch one by one, and not always from the same server. */
  @Test
  void ownTransactionIsNeitherRefusedNorRepeatedWhenSomeAnswersPrecedeItsBlock() {
    for (long subset = 0; subset < 1 << CHANGED_BY_MINING.size(); subset++) {
      List<String> outdated =
          BitSet.valueOf(new long[] {subset}).stream().mapToObj(CHANGED_BY_MINING::get).toList();
      stopMining();
      Submission sent = assertSubmitted(State.PENDING);
      mineWhileAnswersStayOutdated(outdated);

      Submission torn = chain.submit(HASH);

      assertThat(torn.state()).as("%s: %s", outdated, torn).isIn(State.PENDING, State.MINED);
      assertThat(sentTransactions()).as("transactions sent with %s", outdated).isEmpty();
      node.behave();
      assertThat(assertSubmitted(State.MINED).transactionHash()).isEqualTo(sent.transactionHash());
      contracts.rpc().call("evm_setAutomine", true);
      contracts.resetMasterSecretHash();
    }
  }

  /** Mines a block. A probe's calls of {@code methods} keep the answers that they had before. */
  private void mineWhileAnswersStayOutdated(List<String> methods) {
    Map<String, ObjectNode> before = new ConcurrentHashMap<>();
    node.changeEach(
        (call, answer) -> {
          if (methods.contains(call.path("method").asString())) {
            before.put(question(call), answer);
          }
          return answer;
        });
    assertSubmitted(State.PENDING);
    contracts.mine(1);
    node.changeEach((call, answer) -> before.getOrDefault(question(call), answer));
    node.forget();
  }

  private static String question(JsonNode call) {
    return call.path("method").asString() + call.path("params");
  }

  @Test
  void transactionThatTheNodeTookWithoutSayingSoIsNotSentAnew() {
    node.misbehave(
        (exchange, batch) -> {
          JsonNode answer = node.properAnswer(batch);
          if (batch.toString().contains("eth_sendRawTransaction")) {
            exchange.close();
          } else {
            LocalServer.send(exchange, 200, answer.toString());
          }
        });
    assertThatExceptionOfType(ChainException.class).isThrownBy(() -> chain.submit(HASH));
    node.behave();

    awaitMined();

    assertThat(Set.copyOf(sentTransactions())).hasSize(1);
    assertThat(minedTransactions()).isEqualTo(1);
  }

  @Test
  void transactionOfAnEarlierRunGetsItsTimeAndIsThenOutbid() {
    stopMining();
    feesAreHigh();
    Submission earlier = assertSubmitted(State.PENDING);
    chain.close();
    chain = open();
    node.behave();
    node.forget();

    Submission unknown = assertSubmitted(State.PENDING);
    assertThat(unknown.transactionHash()).isEmpty();
    assertThat(sentTransactions()).isEmpty();

    ticker.advance(RESUBMIT_AFTER);
    // What it offered is not known, so the offer rises until the node takes it.
    String replacement = "";
    for (int tick = 0; tick < 20 && replacement.isEmpty(); tick++) {
      replacement = assertSubmitted(State.PENDING).transactionHash();
    }
    assertThat(sentTransactions()).hasSizeGreaterThan(1);
    assertThat(replacement).isNotEmpty().isNotEqualTo(earlier.transactionHash());
    contracts.mine(1);

    assertThat(assertSubmitted(State.MINED).transactionHash()).isEqualTo(replacement);
    assertThat(minedTransactions()).isEqualTo(1);
  }

  /** Has the node tell three times the base fee. */
  private void feesAreHigh() {
    node.change(
        answers -> {
          for (JsonNode answer : answers) {
            if (answer.path("result").path("baseFeePerGas") instanceof ArrayNode fees) {
              for (int i = 0; i < fees.size(); i++) {
                BigInteger fee = Quantity.parse(fees.path(i));
                fees.set(i, Numeric.encodeQuantity(fee.multiply(BigInteger.valueOf(3))));
              }
            }
          }
          return answers;
        });
  }

  @Test
  void transactionOfAnEarlierRunThatIsMinedIsSeen() {
    stopMining();
    assertSubmitted(State.PENDING);
    chain.close();
    chain = open();
    assertSubmitted(State.PENDING);
    contracts.mine(1);

    assertThat(assertSubmitted(State.REVERTED).detail()).startsWith("MasterSecretHashAlreadySet");
    assertThat(chain.read().masterSecretHash()).contains(HASH);
    assertThat(minedTransactions()).isEqualTo(1);
  }

  @Test
  void refusalForAnUnknownReasonIsNotRepeatedAndLeavesNothingPending() {
    answerTransactionsWith(ScriptedProvider.error(-32099, "foreign words", ""));

    assertThatExceptionOfType(ChainException.class)
        .isThrownBy(() -> chain.submit(HASH))
        .withMessageContaining("-32099")
        .withMessageNotContaining("foreign");
    node.behave();

    assertSubmitted(State.PENDING);
    awaitMined();
  }

  @Test
  void pendingTransactionThatWouldBeRefusedByNowIsNotReplaced() {
    stopMining();
    Submission sent = assertSubmitted(State.PENDING);
    String kms = contracts.kmsRegistry().address().address();
    contracts
        .rpc()
        .call("anvil_setStorageAt", kms, MASTER_SECRET_HASH_SLOT, "0x" + OTHER_HASH.hex());
    ticker.advance(RESUBMIT_AFTER);

    Submission waiting = assertSubmitted(State.PENDING);

    assertThat(waiting.detail()).contains("MasterSecretHashAlreadySet");
    assertThat(waiting.transactionHash()).isEqualTo(sent.transactionHash());
    assertThat(sentTransactions()).hasSize(1);
    contracts.mine(1);
    assertSubmitted(State.REVERTED);
  }
}
