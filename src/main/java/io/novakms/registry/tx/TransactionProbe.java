package io.novakms.registry.tx;

import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.BatchRetry;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.Quantity;
import io.novakms.registry.rpc.RetryDeadline;
import io.novakms.registry.rpc.RetryableCall;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.rpc.UnreadableException;
import io.novakms.tee.UnsignedTransaction;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The state of a wallet's transaction, read in one HTTP request: its simulation, its cost, and the
 * receipts of those sent before.
 *
 * <p>A provider answers the calls one by one, so a new block can arrive between two answers. The
 * simulation and the nonce describe the same state only if the probe names a block by its number.
 *
 * <p>Light clients such as Helios know neither the block {@code pending} nor {@code
 * eth_feeHistory}. What replaces them is asked for in the same request.
 */
record TransactionProbe(
    JsonRpc rpc, Wallet contract, String data, List<RpcResponse> answers, List<String> sent) {
  static final String NEWEST = "latest";

  /** More than the call takes by far; what is not used is not paid. */
  private static final BigInteger GAS_WITHOUT_ESTIMATE = BigInteger.valueOf(500_000);

  private static final int SIMULATION = 0;
  private static final int GAS = 1;
  private static final int NONCE = 2;
  private static final int NONCE_OF_WAITING = 3;
  private static final int BALANCE = 4;
  private static final int FEES = 5;
  private static final int CHAIN_ID = 6;
  private static final int BLOCK = 7;
  private static final int TIP = 8;
  private static final int FIRST_RECEIPT = 9;

  /**
   * Asks about a call of {@code contract} with {@code data} by {@code wallet}, and about the
   * transactions with the hashes {@code sent}.
   *
   * @param block the block for the simulation and the nonce: {@link #NEWEST}, or a number in hex
   * @throws ChainException where the node does not answer
   */
  static TransactionProbe take(
      JsonRpc rpc,
      RetryDeadline patience,
      Wallet wallet,
      Wallet contract,
      String data,
      List<String> sent,
      String block) {
    Map<String, String> call =
        Map.of("from", wallet.address(), "to", contract.address(), "data", data);
    List<RpcCall> calls = new ArrayList<>();
    calls.add(RpcCall.of("eth_call", call, block));
    // Without a block, some nodes estimate on top of what waits, which is this wallet's own.
    calls.add(RpcCall.of("eth_estimateGas", call, block));
    calls.add(RpcCall.of("eth_getTransactionCount", wallet.address(), block));
    calls.add(RpcCall.of("eth_getTransactionCount", wallet.address(), "pending"));
    calls.add(RpcCall.of("eth_getBalance", wallet.address(), NEWEST));
    calls.add(Fees.HISTORY);
    calls.add(RpcCall.of("eth_chainId"));
    calls.add(RpcCall.of("eth_getBlockByNumber", NEWEST, false));
    calls.add(RpcCall.of("eth_maxPriorityFeePerGas"));
    sent.forEach(hash -> calls.add(RpcCall.of("eth_getTransactionReceipt", hash)));
    List<RetryableCall> questions = calls.stream().map(RetryableCall::ofNode).toList();
    List<RpcResponse> answers = new BatchRetry(rpc, questions, patience).ask().answers();
    return new TransactionProbe(rpc, contract, data, answers, sent);
  }

  /**
   * Why the contract would refuse the call; empty where it would not.
   *
   * @throws ChainException where neither the simulation nor the estimate says
   */
  Optional<String> refusal() {
    for (int place : new int[] {SIMULATION, GAS}) {
      if (answers.get(place) instanceof RpcResponse.Failure failure && failure.isRevert()) {
        return Optional.of(RevertReason.of(failure));
      }
    }
    boolean simulated = answers.get(SIMULATION).value().isString();
    if (!simulated && number(GAS).isEmpty() && !isUnpayable()) {
      rpc.quantity(answers.get(GAS));
    }
    return Optional.empty();
  }

  /** Returns the newest block's number in hex, or {@link #NEWEST} if the provider gave none. */
  String newestBlock() {
    return Quantity.find(answers.get(BLOCK).value().path("number"))
        .map(number -> "0x" + number.toString(16))
        .orElse(NEWEST);
  }

  /** Whether the node says that the wallet can't pay for the call. */
  boolean isUnpayable() {
    return answers.get(GAS) instanceof RpcResponse.Failure failure
        && SubmitOutcome.isUnpayable(failure);
  }

  /** The limit for the call's gas: a quarter above what it is estimated to take. */
  BigInteger gasLimit() {
    return GasLimit.withMargin(number(GAS).orElse(GAS_WITHOUT_ESTIMATE));
  }

  /** How many of the wallet's transactions are mined: the nonce of the next. */
  BigInteger nonce() {
    return rpc.quantity(answers.get(NONCE));
  }

  /**
   * Whether a transaction of the wallet, whichever, is known to wait to be mined. Where the node
   * can't tell, none is: it refuses a second one with the same nonce unless that pays more.
   */
  boolean hasWaiting() {
    return number(NONCE_OF_WAITING).filter(next -> next.compareTo(nonce()) > 0).isPresent();
  }

  /** What the wallet has, in wei; empty where the node can't tell, and will when it is sent. */
  Optional<BigInteger> balance() {
    return number(BALANCE);
  }

  /**
   * What the next blocks will accept: by what was paid in recent ones and what the provider
   * suggests, or where the node gives no such history, or none that can be read, by its newest
   * block.
   */
  Fees market() {
    try {
      return Fees.market(answers.get(FEES), answers.get(TIP), () -> rpc.result(answers.get(BLOCK)));
    } catch (UnreadableException e) {
      throw new ChainException(rpc.name() + " gave fees that can't be read: " + e.getMessage(), e);
    }
  }

  /** Returns the fees to offer: those of the market, or none if gas may be free. */
  Fees offer() {
    Fees market = market();
    return balance().map(funds -> market.orFree(gasLimit(), funds)).orElse(market);
  }

  /**
   * Returns whether an offer without fees is known to work: the wallet has sent a transaction
   * although it is empty, or the provider names a gas price of 0.
   */
  boolean isKnownToBeFree() {
    Optional<BigInteger> zero = Optional.of(BigInteger.ZERO);
    return offer().equals(Fees.NONE)
        && (balance().equals(zero) && nonce().signum() > 0
            || Quantity.find(rpc.call(RpcCall.of("eth_gasPrice")).value()).equals(zero));
  }

  /** The call as a transaction with {@code nonce}, which offers {@code fees}. */
  UnsignedTransaction transaction(BigInteger nonce, Fees fees) {
    return new UnsignedTransaction(
        rpc.quantity(answers.get(CHAIN_ID)).longValue(),
        nonce,
        fees.priority(),
        fees.max(),
        gasLimit(),
        contract,
        BigInteger.ZERO,
        Hex.decode(data));
  }

  /** What became of the transaction {@code hash}, which must be among those {@link #sent}. */
  Fate fate(String hash) {
    JsonNode receipt = answers.get(FIRST_RECEIPT + sent.indexOf(hash)).value();
    return Quantity.find(receipt.path("status"))
        .map(status -> status.signum() == 0 ? Fate.FAILED : Fate.SUCCEEDED)
        .orElse(Fate.UNKNOWN);
  }

  /** What became of a transaction. */
  enum Fate {
    /** It did what it is for. */
    SUCCEEDED,
    /** It is mined, and did nothing. */
    FAILED,
    /** The provider returned no receipt, which does not prove that it is unmined. */
    UNKNOWN
  }

  private Optional<BigInteger> number(int place) {
    return Quantity.find(answers.get(place).value());
  }
}
