package io.novakms.registry.tx;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.KmsRegistryContract;
import io.novakms.registry.rpc.LastingCondition;
import io.novakms.registry.rpc.RetryDeadline;
import io.novakms.registry.tx.Submission.State;
import io.novakms.registry.tx.TransactionProbe.Fate;
import io.novakms.tee.SignedTransaction;
import io.novakms.tee.Tee;
import java.lang.System.Logger.Level;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Brings {@code setMasterSecretHash} onto the chain: simulated first, so that a refusal costs
 * nothing; then signed by the TEE, sent, followed to its receipt, and replaced by one with higher
 * fees where it stays unmined. Whatever happens in between, all transactions that may still be
 * mined share one nonce, so that at most one of them is. The exception: where a reorganisation of
 * the chain took the wallet's earlier transactions back, none with that nonce may ever be mined,
 * and a new one starts. Should both be mined, the contract refuses the second.
 *
 * <p>Each call probes the chain, takes the next step, and returns. It probes through one provider.
 * Where that fails, it asks the next one; and where its answer keeps the node from sending, the
 * next call begins with another, so that no single provider can keep the hash off the chain. Not
 * thread-safe.
 */
public final class HashSubmitter {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  /** How long a question may be asked again. */
  private static final Duration AGAIN = Duration.ofSeconds(5);

  private static final SecretHash ANY_HASH = new SecretHash("f".repeat(2 * SecretHash.BYTES));

  private final List<JsonRpc> providers;
  private final KmsRegistryContract registry;
  private final Tee tee;
  private final Duration resubmitAfter;
  private final Ticker ticker;

  /** The pending transaction's nonce is above the wallet's next one. */
  private final LastingCondition gap;

  /** The pending transaction may have set the hash, but the provider returns no receipt. */
  private final LastingCondition missingReceipt;

  /** The pending transaction; null where there is none. */
  private PendingTransaction pending;

  /**
   * Whether no provider accepted or refused the last transaction, so higher fees would not help.
   */
  private boolean isUnanswered;

  /** The priority fee that the last refusal for low fees demanded, or zero. */
  private BigInteger minimumTip = BigInteger.ZERO;

  /** The place of the provider that is asked first. */
  private int first;

  /**
   * A submitter with nothing pending.
   *
   * @param providers one is probed; all get the transaction
   */
  public HashSubmitter(
      List<JsonRpc> providers,
      KmsRegistryContract registry,
      Tee tee,
      Duration resubmitAfter,
      Ticker ticker) {
    this.providers = List.copyOf(providers);
    this.registry = registry;
    this.tee = tee;
    this.resubmitAfter = resubmitAfter;
    this.ticker = ticker;
    this.gap = new LastingCondition(resubmitAfter, ticker);
    this.missingReceipt = new LastingCondition(resubmitAfter, ticker);
  }

  /**
   * Sends the transaction that sets {@code hash} where none is pending; else follows the pending
   * one, and replaces it where it stays unmined too long. Returns at once; for each tick.
   *
   * @throws ChainException where no provider answers; what is pending stays known
   */
  public Submission submit(SecretHash hash) {
    ChainException failure = null;
    for (int tried = 0; tried < providers.size(); tried++) {
      try {
        Submission submission = submit(hash, probe(hash));
        if (submission.state() == State.REVERTED || submission.state() == State.UNPAYABLE) {
          next();
        }
        return submission;
      } catch (ChainException e) {
        failure = e;
        next();
      }
    }
    throw failure;
  }

  /**
   * Returns why {@code wallet} could not pay for setting a hash at today's fees; empty if it could.
   * Sends nothing, and is safe for use by many threads.
   *
   * @throws ChainException if no provider tells the balance
   */
  public Optional<String> whyUnpayable(Wallet wallet) {
    ChainException failure = new ChainException("no provider returned a balance");
    for (JsonRpc provider : providers) {
      try {
        TransactionProbe probe =
            probe(provider, wallet, ANY_HASH, List.of(), TransactionProbe.NEWEST);
        BigInteger cost =
            probe.isKnownToBeFree() ? BigInteger.ZERO : probe.market().cost(probe.gasLimit());
        if (probe.balance().isPresent()) {
          return probe.balance().flatMap(balance -> shortfall(balance, cost));
        }
      } catch (ChainException e) {
        failure = e;
      }
    }
    throw failure;
  }

  private static Optional<String> shortfall(BigInteger balance, BigInteger cost) {
    return cost.compareTo(balance) > 0
        ? Optional.of("it has " + balance + " wei, and up to " + cost + " are needed")
        : Optional.empty();
  }

  private void next() {
    first = (first + 1) % providers.size();
  }

  private Submission submit(SecretHash hash, TransactionProbe probe) {
    if (gap.hasLasted(pending != null && probe.nonce().compareTo(pending.nonce()) < 0)) {
      LOG.log(
          Level.WARNING,
          "the transaction with nonce {0} cannot be mined: the chain rolled back an"
              + " earlier transaction of this wallet",
          pending.nonce().toString());
      pending = null;
    }
    boolean lacksReceipt = lacksReceipt(probe, hash);
    boolean isOverdue = missingReceipt.hasLasted(lacksReceipt);
    if (lacksReceipt && !isOverdue) {
      next();
      return waiting("a transaction was mined, but the provider does not report its result");
    }
    if (pending != null) {
      Optional<Submission> settled = settled(probe, hash);
      if (settled.isPresent()) {
        return settled.get();
      }
    }
    return pending == null ? start(probe, hash) : follow(probe, hash);
  }

  private boolean isNonceUsed(TransactionProbe probe) {
    return pending != null && probe.nonce().compareTo(pending.nonce()) > 0;
  }

  /**
   * Returns whether the contract may be refusing {@code hash} only because this node has just set
   * it. A provider can show a block's state before it shows the block's receipts.
   */
  private boolean lacksReceipt(TransactionProbe probe, SecretHash hash) {
    return isNonceUsed(probe)
        && pending.sets(hash)
        && pending.hashes().stream().allMatch(sent -> probe.fate(sent) == Fate.UNKNOWN)
        && probe.refusal().isPresent();
  }

  private TransactionProbe probe(SecretHash hash) {
    TransactionProbe probe = probe(hash, TransactionProbe.NEWEST);
    // A used nonce with an accepted call leads to another transaction, which costs a fee. The two
    // answers may be from either side of a new block, so both are confirmed at one block.
    return isNonceUsed(probe) && probe.refusal().isEmpty()
        ? probe(hash, probe.newestBlock())
        : probe;
  }

  private TransactionProbe probe(SecretHash hash, String block) {
    List<String> sent = pending == null ? List.of() : pending.hashes();
    try {
      return probe(providers.get(first), tee.wallet(), hash, sent, block);
    } catch (ChainException e) {
      // A node that was away may have lost what it had not mined.
      pending = pending == null ? null : pending.delivered(false);
      throw e;
    }
  }

  private TransactionProbe probe(
      JsonRpc provider, Wallet from, SecretHash hash, List<String> sent, String block) {
    RetryDeadline patience = RetryDeadline.of(ticker, AGAIN);
    String data = registry.setMasterSecretHash(hash);
    return TransactionProbe.take(provider, patience, from, registry.address(), data, sent, block);
  }

  /**
   * The result of the pending transaction, where it is known; forgets the transaction where it is
   * settled.
   */
  private Optional<Submission> settled(TransactionProbe probe, SecretHash hash) {
    boolean nonceUsed = isNonceUsed(probe);
    for (SentTransaction transaction : pending.sent()) {
      switch (probe.fate(transaction.hash())) {
        case SUCCEEDED -> {
          return mined(probe, hash, transaction, nonceUsed);
        }
        case FAILED -> {
          pending = null;
          if (!transaction.secretHash().equals(hash)) {
            // It lost the race before an earlier reset, which says nothing about this hash.
            return Optional.empty();
          }
          String reason =
              probe
                  .refusal()
                  .orElse("it ran out of gas, or the reason for its failure no longer applies");
          return Optional.of(new Submission(State.REVERTED, transaction.hash(), reason));
        }
        case UNKNOWN -> {
          // Another one may have been mined in its place.
        }
      }
    }
    if (nonceUsed) {
      // No transaction with this nonce can be mined any more.
      pending = null;
    }
    return Optional.empty();
  }

  private Optional<Submission> mined(
      TransactionProbe probe, SecretHash hash, SentTransaction transaction, boolean nonceUsed) {
    // Mined, and yet the contract would take a hash: its owner has reset it since.
    boolean reset = nonceUsed && probe.refusal().isEmpty();
    if (reset || !transaction.secretHash().equals(hash)) {
      pending = null;
      return Optional.empty();
    }
    // Kept, so that later calls say the same until a reading of the chain shows the hash.
    return Optional.of(
        new Submission(
            State.MINED,
            transaction.hash(),
            "the transaction is mined; the chain shows the hash after CHAIN_CONFIRMATIONS blocks"));
  }

  private Submission start(TransactionProbe probe, SecretHash hash) {
    Optional<String> refusal = probe.refusal();
    if (refusal.isPresent()) {
      return new Submission(State.REVERTED, "", refusal.get());
    }
    PendingTransaction first = PendingTransaction.unknown(probe.nonce(), ticker.nanos());
    if (probe.hasWaiting()) {
      // An earlier process of this node sent it: it may set the same hash, so it gets time to be
      // mined.
      pending = first;
      return waiting("a transaction that this wallet sent earlier waits to be mined");
    }
    return send(probe, hash, first, probe.offer());
  }

  private Submission follow(TransactionProbe probe, SecretHash hash) {
    Optional<String> refusal = probe.refusal();
    if (refusal.isPresent()) {
      return waiting(
          "it is waiting to be mined, but the contract would now refuse it: " + refusal.get());
    }
    Duration age = Duration.ofNanos(ticker.nanos() - pending.since());
    Optional<SentTransaction> newest = pending.newest();
    boolean setsAnother = newest.isPresent() && !newest.get().secretHash().equals(hash);
    if (isUnanswered
        && newest.isPresent()
        && !setsAnother
        && !pending.urgent()
        && !newest.get().fees().isBelowBaseFeeOf(probe.market())) {
      PendingTransaction again = pending.waitingSince(ticker.nanos());
      return deliver(newest.get(), again, again);
    }
    if (pending.urgent() || setsAnother || age.compareTo(resubmitAfter) >= 0) {
      return replace(probe, hash);
    }
    if (newest.isPresent() && !pending.delivered()) {
      return deliver(newest.get(), pending, pending);
    }
    return waiting(
        ("the transaction has been waiting to be mined for %s s; one with higher fees replaces it"
                + " after %s s")
            .formatted(age.toSeconds(), resubmitAfter.toSeconds()));
  }

  private Submission replace(TransactionProbe probe, SecretHash hash) {
    Fees market = probe.market().withTip(minimumTip);
    Fees fees = pending.outbid().map(market::orAbove).orElse(market);
    if (pending.outbid().isPresent() && !fees.replaces(pending.outbid().get())) {
      return offerAgain(probe, hash);
    }
    LOG.log(
        Level.INFO,
        "replacing the transaction with nonce {0}: it was not mined",
        pending.nonce().toString());
    Submission replacement = send(probe, hash, pending, fees);
    if (replacement.state() == State.UNPAYABLE && pending.outbid().isPresent()) {
      Submission cheaper = offerAgain(probe, hash);
      // UNPAYABLE withdraws the secret, which must not happen while its hash is about to be mined.
      if (cheaper.state() == State.PENDING && !pending.urgent()) {
        return waiting(
            "the transaction waits to be mined; for higher fees, " + replacement.detail());
      }
    }
    return replacement;
  }

  /**
   * Sends a transaction although the fees can't rise, because the providers may have lost all
   * earlier ones. It repeats the newest one if that is still suitable, and otherwise starts again
   * from the current fees.
   */
  private Submission offerAgain(TransactionProbe probe, SecretHash hash) {
    Fees market = probe.offer();
    Optional<SentTransaction> suitable =
        pending
            .newest()
            .filter(sent -> sent.secretHash().equals(hash) && sent.fees().covers(market));
    if (suitable.isPresent()) {
      PendingTransaction again = pending.replacedBy(suitable.get(), pending.since());
      Submission repeated = deliver(suitable.get(), again, again);
      if (repeated.state() != State.UNPAYABLE) {
        return pending.delivered()
            ? waiting(
                "the transaction waits to be mined, and already offers this node's maximum fee")
            : repeated;
      }
    }
    return send(probe, hash, pending, market);
  }

  /** Signs a transaction in place of {@code before}, and sends it. */
  private Submission send(
      TransactionProbe probe, SecretHash hash, PendingTransaction before, Fees fees) {
    if (probe.isUnpayable()) {
      return unpayable("the provider says that its balance is too low");
    }
    BigInteger cost = fees.cost(probe.gasLimit());
    Optional<String> shortfall = probe.balance().flatMap(balance -> shortfall(balance, cost));
    if (shortfall.isPresent()) {
      return unpayable(shortfall.get());
    }
    SignedTransaction signed = tee.signTransaction(probe.transaction(before.nonce(), fees));
    SentTransaction transaction = new SentTransaction(hash, fees, signed);
    return deliver(transaction, before.replacedBy(transaction, ticker.nanos()), before);
  }

  /**
   * Gives {@code transaction} to the chain's node. Remembers it first: a node that does not answer
   * may have taken it all the same.
   */
  private Submission deliver(
      SentTransaction transaction, PendingTransaction attempt, PendingTransaction before) {
    PendingTransaction refused = pending;
    pending = attempt;
    TransactionBroadcast sent = TransactionBroadcast.send(transaction.signed(), providers);
    isUnanswered = sent.isUnanswered();
    if (sent.isLimited() || isUnanswered && sent.failure() != null && !before.sent().isEmpty()) {
      return waiting(sent.failure().getMessage() + "; the next tick sends the transaction again");
    }
    if (sent.outcome() == SubmitOutcome.ACCEPTED) {
      pending = attempt.delivered(true);
      LOG.log(Level.INFO, "sent transaction {0}, to set the hash", transaction.hash());
      return waiting("the transaction is sent, and waits to be mined");
    }
    if (sent.outcome() == SubmitOutcome.UNDERPRICED) {
      pending = (sent.mayBeThere() ? attempt : before).mustOutbid(transaction.fees());
      minimumTip = sent.minimumTip();
      return waiting("the provider requires higher fees; the next tick offers them");
    }
    if (sent.outcome() == SubmitOutcome.UNKNOWN) {
      return waiting("the provider did not say whether it accepted the transaction");
    }
    if (sent.outcome() == SubmitOutcome.REFUSED && !before.sent().isEmpty()) {
      // In words that are not known. As one with this nonce waits, more has to be offered anyway.
      pending = before.mustOutbid(transaction.fees());
      return waiting(sent.failure().getMessage() + "; the next tick offers higher fees");
    }
    pending = sent.mayBeThere() ? attempt : refused;
    if (sent.outcome() == SubmitOutcome.UNPAYABLE) {
      return unpayable("the provider says that its balance is too low");
    }
    if (sent.outcome() == SubmitOutcome.NONCE_USED) {
      return waiting("another transaction of this wallet was mined meanwhile");
    }
    throw sent.failure();
  }

  private Submission waiting(String detail) {
    return new Submission(State.PENDING, newestHash(), detail);
  }

  private Submission unpayable(String detail) {
    return new Submission(
        State.UNPAYABLE,
        newestHash(),
        "the wallet "
            + tee.wallet()
            + " can't pay for the transaction and needs more ether: "
            + detail);
  }

  private String newestHash() {
    return pending == null ? "" : pending.newest().map(SentTransaction::hash).orElse("");
  }
}
