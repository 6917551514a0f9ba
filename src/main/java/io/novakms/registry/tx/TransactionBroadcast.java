package io.novakms.registry.tx;

import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.ProviderLimitException;
import io.novakms.registry.rpc.RateLimitRetry;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.tee.SignedTransaction;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What came of sending a transaction to all providers.
 *
 * @param outcome the most decisive of the providers' outcomes
 * @param mayBeThere whether a provider may have taken it without saying so
 * @param failure the last failure of a provider, or null
 * @param minimumTip the highest priority fee that a provider demanded, or zero
 * @param isLimited whether every provider answered with a rate limit or an exhausted quota
 * @param isUnanswered whether no provider accepted or refused it
 */
record TransactionBroadcast(
    SubmitOutcome outcome,
    boolean mayBeThere,
    ChainException failure,
    BigInteger minimumTip,
    boolean isLimited,
    boolean isUnanswered) {
  /** The probe before it may have spent this second's calls, and would do so at every tick. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Sends {@code transaction} to every provider, since a single one may not forward it. */
  static TransactionBroadcast send(SignedTransaction transaction, List<JsonRpc> providers) {
    RpcCall call = RpcCall.of("eth_sendRawTransaction", transaction.rawTransaction());
    SubmitOutcome best = SubmitOutcome.REFUSED;
    boolean mayBeThere = false;
    ChainException failure = null;
    BigInteger minimumTip = BigInteger.ZERO;
    int limited = 0;
    boolean isUnanswered = true;
    for (JsonRpc provider : providers) {
      try {
        Duration patience = best == SubmitOutcome.ACCEPTED ? Duration.ZERO : PATIENCE;
        Optional<RpcResponse> first = firstAttempt(provider, call, patience);
        mayBeThere |= first.isEmpty();
        RpcResponse answer = first.orElseGet(() -> RateLimitRetry.ask(provider, call, patience));
        SubmitOutcome outcome = SubmitOutcome.of(answer);
        if (outcome == SubmitOutcome.REFUSED) {
          failure = refusal(provider, (RpcResponse.Failure) answer);
        }
        mayBeThere |= outcome == SubmitOutcome.UNKNOWN;
        isUnanswered &= outcome == SubmitOutcome.UNKNOWN;
        minimumTip = minimumTip.max(SubmitOutcome.minimumTip(answer));
        best = Collections.min(List.of(best, outcome));
      } catch (ChainException e) {
        failure = e;
        mayBeThere = true;
        limited += e instanceof ProviderLimitException ? 1 : 0;
      }
    }
    return new TransactionBroadcast(
        best, mayBeThere, failure, minimumTip, limited == providers.size(), isUnanswered);
  }

  /**
   * Returns empty after a quick failure, as when the provider has closed the probe's connection.
   */
  private static Optional<RpcResponse> firstAttempt(
      JsonRpc provider, RpcCall call, Duration patience) {
    long start = provider.ticker().nanos();
    try {
      return Optional.of(RateLimitRetry.ask(provider, call, patience));
    } catch (ChainException e) {
      if (e instanceof ProviderLimitException
          || provider.ticker().nanos() - start >= patience.toNanos()
          || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static ChainException refusal(JsonRpc provider, RpcResponse.Failure answer) {
    return new ChainException(provider.name() + " refused the transaction: " + answer.describe());
  }
}
