package io.novakms.registrar;

import static io.novakms.model.KmsException.forbidden;

import io.novakms.crypto.Keccak;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.ProviderLimitException;
import io.novakms.registry.rpc.Quantity;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.rpc.UnreadableException;
import io.novakms.registry.tx.Fees;
import io.novakms.registry.tx.GasLimit;
import io.novakms.registry.tx.HashSubmitter;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.registry.tx.RevertReason;
import io.novakms.registry.tx.SubmitOutcome;
import io.novakms.signing.EthereumTransaction;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * An account that a person has the key of: sends one transaction after the other, and waits for
 * each. Not for nodes, whose one transaction {@link HashSubmitter} follows from tick to tick.
 */
public final class Account {
  private static final String LATEST = "latest";

  private final PatientRpc chain;
  private final JsonRpc rpc;
  private final WalletKey key;
  private BigInteger minNonce = BigInteger.ZERO;
  private boolean isExclusive;

  /** The account of {@code key} on {@code chain}. */
  public Account(PatientRpc chain, WalletKey key) {
    this.chain = chain;
    this.rpc = chain.provider();
    this.key = key;
  }

  /**
   * What a transaction did.
   *
   * @param hash its own: {@code 0x} and 64 hex digits
   * @param json the receipt, of a success
   */
  public record Receipt(String hash, JsonNode json) {
    /** The contract that it created. */
    public Wallet contract() {
      return Wallet.parse(json.path("contractAddress").asString(""));
    }

    /**
     * The number at {@code index} among the topics of the first log that {@code contract} wrote.
     */
    public BigInteger topic(Wallet contract, int index) {
      for (JsonNode log : json.path("logs")) {
        if (log.path("address").asString("").equalsIgnoreCase(contract.address())) {
          return Quantity.parse(log.path("topics").path(index));
        }
      }
      throw new ChainException(contract + " wrote no log: is it that contract?");
    }
  }

  /** Its address. */
  public Wallet wallet() {
    return key.wallet();
  }

  /** What it has, in wei. */
  public BigInteger balance() {
    return chain.quantity(RpcCall.of("eth_getBalance", wallet().address(), LATEST));
  }

  /**
   * Makes {@link #send} fail once a transaction of this account is mined that it did not send, such
   * as one that an interrupted run left pending. Later reads include all earlier transactions.
   */
  public void excludeOtherTransactions() {
    chain.require(chain.quantity(RpcCall.of("eth_blockNumber")));
    minNonce =
        chain.quantity(RpcCall.of("eth_getTransactionCount", wallet().address(), chain.block()));
    isExclusive = true;
  }

  /**
   * Sends a transaction, and waits until it is mined.
   *
   * @param to whom; empty to create a contract
   * @param data the call data, or the creation code, in hex; {@code 0x} for none
   * @param wei what is sent with it
   * @param patience how long that may take
   * @param beforeSending is given the transaction's hash before the provider sees it
   * @throws KmsException where the contract refuses, with its reason, or the account can't pay:
   *     nothing was sent then; where it was sent, the message has its hash
   */
  public Receipt send(
      Optional<Wallet> to,
      String data,
      BigInteger wei,
      Duration patience,
      Consumer<String> beforeSending) {
    // First, because it waits until the provider shows the previous transaction.
    BigInteger nonce = nonce();
    BigInteger gas = gas(to, data, wei);
    ObjectNode fields =
        JsonNodeFactory.instance
            .objectNode()
            .put("chain_id", chain.quantity(RpcCall.of("eth_chainId")).toString())
            .put("nonce", nonce.toString())
            .put("gas_limit", gas.toString())
            .put("to", to.map(Wallet::address).orElse(null))
            .put("value", wei.toString())
            .put("data", data);
    Fees fees = fees();
    BigInteger spare = balance().subtract(wei);
    Function<Fees, byte[]> sign =
        offer -> {
          if (offer.cost(gas).compareTo(spare) > 0) {
            throw unpayable();
          }
          return signed(fields, offer);
        };
    String hash = submit(fees.orFree(gas, spare), sign, beforeSending);
    Receipt receipt = await(hash, patience);
    minNonce = nonce.add(BigInteger.ONE);
    if (!hasSucceeded(receipt)) {
      throw forbidden("transaction " + hash + " was mined, and failed: nothing has changed");
    }
    return receipt;
  }

  /**
   * Returns the receipt of a transaction that an earlier run signed, waiting if it is pending.
   *
   * @return empty if the chain does not know the transaction, or it failed
   */
  public Optional<Receipt> earlier(String hash, Duration patience) {
    JsonNode known = rpc.result(chain.read(RpcCall.of("eth_getTransactionByHash", hash)));
    return known.isObject()
        ? Optional.of(await(hash, patience)).filter(Account::hasSucceeded)
        : Optional.empty();
  }

  /** Returns the hash of the accepted transaction. Offers more once if a minimum is named. */
  private String submit(Fees market, Function<Fees, byte[]> sign, Consumer<String> beforeSending) {
    Fees fees = market;
    while (true) {
      byte[] raw = sign.apply(fees);
      String hash = Hex.encodePrefixed(Keccak.hash(raw));
      beforeSending.accept(hash);
      Delivery delivery = new Delivery(chain, Hex.encodePrefixed(raw), hash);
      Optional<RpcResponse.Failure> refusal = delivery.deliver();
      if (refusal.isEmpty()) {
        return hash;
      }
      Fees demanded = fees.withTip(SubmitOutcome.minimumTip(refusal.get()));
      if (demanded.equals(fees) || !fees.equals(market) || delivery.mayHaveArrived()) {
        throw refusal(refusal.get(), fees);
      }
      fees = demanded;
    }
  }

  private byte[] signed(ObjectNode fields, Fees fees) {
    fields.put("max_fee_per_gas", fees.max().toString());
    fields.put("max_priority_fee_per_gas", fees.priority().toString());
    EthereumTransaction transaction = EthereumTransaction.parse(fields);
    return transaction.signed(key.sign(transaction.input()).bytes());
  }

  private KmsException refusal(RpcResponse.Failure failure, Fees fees) {
    SubmitOutcome outcome = SubmitOutcome.of(failure);
    if (outcome == SubmitOutcome.UNPAYABLE
        || outcome == SubmitOutcome.UNDERPRICED
            && fees.equals(Fees.NONE)
            && !SubmitOutcome.isReplacement(failure)) {
      return unpayable();
    }
    if (outcome == SubmitOutcome.REFUSED) {
      String cause = GasLimit.explain(failure).orElseGet(failure::describe);
      return forbidden(rpc.name() + " refused the transaction: " + cause);
    }
    if (outcome == SubmitOutcome.NONCE_USED || SubmitOutcome.isReplacement(failure)) {
      return forbidden(
          "another transaction of this account is pending: try again after it is mined");
    }
    String offer = gwei(fees.max()) + " gwei per gas, including a tip of " + gwei(fees.priority());
    String limits = gwei(Fees.CAP.max()) + " and " + gwei(Fees.CAP.priority());
    return forbidden(
        ("%s refused the transaction because its fees are too low. It offered %s gwei, and the"
                + " limits are %s. Try again later, or with another provider")
            .formatted(rpc.name(), offer, limits));
  }

  private static String gwei(BigInteger wei) {
    return new BigDecimal(wei, 9).stripTrailingZeros().toPlainString();
  }

  private static boolean hasSucceeded(Receipt receipt) {
    return receipt.json().path("status").asString("").equals("0x1");
  }

  private BigInteger nonce() {
    RpcCall count = RpcCall.of("eth_getTransactionCount", wallet().address(), LATEST);
    BigInteger nonce =
        chain.awaiting(() -> chain.quantity(count), it -> it.compareTo(minNonce) < 0);
    if (nonce.compareTo(minNonce) < 0) {
      throw new ChainException(rpc.name() + " still does not show the previous transaction");
    }
    if (isExclusive && !nonce.equals(minNonce)) {
      throw forbidden("another transaction of this account was mined after the plan was made");
    }
    return nonce;
  }

  private BigInteger gas(Optional<Wallet> to, String data, BigInteger wei) {
    Map<String, Object> call = new HashMap<>();
    call.put("from", wallet().address());
    to.ifPresent(wallet -> call.put("to", wallet.address()));
    call.put("data", data);
    call.put("value", "0x" + wei.toString(16));
    RpcResponse answer = chain.readAfterLastTransaction("eth_estimateGas", call);
    if (answer instanceof RpcResponse.Failure failure) {
      if (SubmitOutcome.isUnpayable(failure)) {
        throw unpayable();
      }
      if (failure.isRevert()) {
        throw forbidden("the contract refuses: " + RevertReason.of(failure));
      }
      Optional<String> limit = GasLimit.explain(failure);
      if (limit.isPresent()) {
        throw forbidden(limit.get());
      }
    }
    return GasLimit.withinBlock(rpc.quantity(answer), chain);
  }

  private Fees fees() {
    RpcResponse tip = chain.read(RpcCall.of("eth_maxPriorityFeePerGas"));
    RpcCall newest = RpcCall.of("eth_getBlockByNumber", LATEST, false);
    try {
      return Fees.market(chain.read(Fees.HISTORY), tip, () -> rpc.result(chain.read(newest)));
    } catch (UnreadableException e) {
      throw new ChainException(rpc.name() + " shows no fees: " + e.getMessage(), e);
    }
  }

  private Receipt await(String hash, Duration patience) {
    long start = chain.nanos();
    while (chain.nanos() - start < patience.toNanos()) {
      Optional<JsonNode> receipt = receipt(hash);
      if (receipt.isPresent()) {
        chain.require(Quantity.parse(receipt.get().path("blockNumber")));
        return new Receipt(hash, receipt.get());
      }
      chain.pause();
    }
    throw forbidden(
        "transaction %s was sent, and is not mined after %s s: look for it before you try again"
            .formatted(hash, patience.toSeconds()));
  }

  private Optional<JsonNode> receipt(String hash) {
    try {
      JsonNode receipt = chain.call(RpcCall.of("eth_getTransactionReceipt", hash)).value();
      // Some providers return a receipt with a null block before the transaction is in one.
      return Quantity.find(receipt.path("blockNumber")).map(_ -> receipt);
    } catch (ProviderLimitException e) {
      throw new ChainException(
          e.getMessage() + "; transaction " + hash + " was sent: look for it before you try again",
          e);
    } catch (ChainException e) {
      // It was sent: whoever does not answer now may do so in a moment.
      return Optional.empty();
    }
  }

  private KmsException unpayable() {
    return forbidden(
        wallet() + " can't pay for it: it has " + Ether.of(balance()) + ". Nothing was sent");
  }
}
