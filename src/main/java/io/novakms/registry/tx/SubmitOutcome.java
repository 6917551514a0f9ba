package io.novakms.registry.tx;

import io.novakms.registry.rpc.RpcResponse;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The answer of the chain's node to a signed transaction. Only the error's words tell, and they
 * differ between implementations.
 */
public enum SubmitOutcome {
  /** It takes it, or has it already. */
  ACCEPTED,
  /** It offers too little, by itself or to replace another. */
  UNDERPRICED,
  /** Another transaction with this nonce is mined. */
  NONCE_USED,
  /** The wallet has not enough. */
  UNPAYABLE,
  /** It did not say: it may have taken it, or not. */
  UNKNOWN,
  /** Anything else. */
  REFUSED;

  // What geth, Erigon, Nethermind, Besu, Reth, OpenEthereum, anvil and common gateways say.
  private static final String[] KNOWN = {
    "already known",
    "alreadyknown",
    "known transaction",
    "already imported",
    "already exists",
    "already in mempool",
    "already in the mempool",
    "already in the pool",
    "existing txn with same hash",
    "existing tx with same hash"
  };
  private static final String[] FEES_TOO_LOW = {
    "underpriced",
    "fee too low",
    "feetoolow",
    "could not replace existing",
    "replacementnotallowed",
    "replacement not allowed",
    "less than block base fee",
    "gas price below",
    "gas price too low",
    "below configured minimum",
    "below current base fee",
    "fee per gas below",
    "tip below",
    "sub-pool is full"
  };
  private static final String[] NONCE_TOO_LOW = {
    "nonce too low", "nonce is too low", "oldnonce", "nonce has already been used"
  };
  private static final String[] NOT_ENOUGH = {
    "insufficient funds", "insufficientfunds", "insufficient balance", "upfront cost exceeds"
  };

  /** As in core/txpool/validation.go of geth and its forks. */
  private static final Pattern MINIMUM_TIP =
      Pattern.compile("gas tip cap \\d{1,30}, minimum needed (\\d{1,30})");

  public static SubmitOutcome of(RpcResponse answer) {
    if (!(answer instanceof RpcResponse.Failure failure)) {
      return answer.value().isString() ? ACCEPTED : UNKNOWN;
    }
    if (failure.isNoAnswer()) {
      return UNKNOWN;
    }
    if (failure.mentions(KNOWN)) {
      return ACCEPTED;
    }
    if (failure.mentions(FEES_TOO_LOW)) {
      return UNDERPRICED;
    }
    if (failure.mentions(NONCE_TOO_LOW)) {
      return NONCE_USED;
    }
    if (isUnpayable(failure)) {
      return UNPAYABLE;
    }
    return failure.isRateLimit() || failure.isBackendDown() || failure.isLagging()
        ? UNKNOWN
        : REFUSED;
  }

  /** Returns whether an {@link #UNDERPRICED} transaction lost to a pending one with its nonce. */
  public static boolean isReplacement(RpcResponse.Failure failure) {
    return failure.mentions("replace");
  }

  /** Returns the priority fee in wei that a refusal demands, or zero if it names none. */
  public static BigInteger minimumTip(RpcResponse answer) {
    Matcher demand =
        MINIMUM_TIP.matcher(answer instanceof RpcResponse.Failure failure ? failure.message() : "");
    return demand.find() ? new BigInteger(demand.group(1)) : BigInteger.ZERO;
  }

  /** Whether {@code failure} says that the wallet has not enough. */
  public static boolean isUnpayable(RpcResponse.Failure failure) {
    return failure.mentions(NOT_ENOUGH);
  }
}
