package io.novakms.registrar;

import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ProviderLimitException;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.rpc.RpcResponse.Failure;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.registry.tx.SubmitOutcome;
import java.util.Optional;

/**
 * Sends one signed transaction until the provider has accepted or refused it. Sending the same
 * bytes again is safe, because a nonce can be used only once.
 */
final class Delivery {
  /** Maximum number of attempts whose outcome stays unknown. Rate limits do not count. */
  private static final int ATTEMPTS = 4;

  private final PatientRpc chain;
  private final RpcCall send;
  private final String hash;
  private boolean mayHaveArrived;

  /** Prepares the delivery of {@code raw}, in hex, whose hash is {@code hash}. */
  Delivery(PatientRpc chain, String raw, String hash) {
    this.chain = chain;
    this.send = RpcCall.of("eth_sendRawTransaction", raw);
    this.hash = hash;
  }

  /**
   * Returns the provider's refusal, or nothing if it has the transaction.
   *
   * @throws ChainException if it does neither; the message has the transaction's hash
   */
  Optional<Failure> deliver() {
    for (int attempt = 1; ; attempt++) {
      try {
        return attempt();
      } catch (ChainException e) {
        boolean isLimit = e instanceof ProviderLimitException;
        mayHaveArrived |= !isLimit;
        if (isLimit || attempt == ATTEMPTS || Thread.currentThread().isInterrupted()) {
          String fate =
              mayHaveArrived ? " may have been sent: look for it first" : " was not accepted";
          throw new ChainException(e.getMessage() + "; transaction " + hash + fate, e);
        }
      }
      // The first failure is usually a connection that was closed while it was idle.
      if (attempt > 1) {
        chain.pause();
      }
    }
  }

  /** Returns whether an attempt may have reached the chain without a confirmation. */
  boolean mayHaveArrived() {
    return mayHaveArrived;
  }

  private Optional<Failure> attempt() {
    // A node that lacks the previous transaction's block sees a gap.
    RpcResponse answer =
        chain.awaiting(
            () -> chain.call(send),
            it -> it instanceof Failure failure && failure.mentions("nonce too high"));
    SubmitOutcome outcome = SubmitOutcome.of(answer);
    // If an earlier attempt arrived, this one is refused for that very reason.
    if (outcome == SubmitOutcome.ACCEPTED
        || outcome == SubmitOutcome.NONCE_USED && mayHaveArrived
        || isKnown()) {
      return Optional.empty();
    }
    if (outcome == SubmitOutcome.UNKNOWN) {
      throw new ChainException(
          chain.provider().name() + " did not say whether it accepted the transaction");
    }
    return Optional.of((Failure) answer);
  }

  private boolean isKnown() {
    try {
      return chain.read(RpcCall.of("eth_getTransactionByHash", hash)).value().isObject();
    } catch (ChainException e) {
      mayHaveArrived = true;
      throw e;
    }
  }
}
