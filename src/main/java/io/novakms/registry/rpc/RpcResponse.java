package io.novakms.registry.rpc;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** What the chain's node answered to one call. */
public sealed interface RpcResponse {
  /** Returns the result, or a missing node for any other response. */
  default JsonNode value() {
    return MissingNode.getInstance();
  }

  /** Returns the result as text; empty if there is none, or it is not a scalar. */
  default String text() {
    return value().asString("");
  }

  /** A result, a JSON null included. */
  record Result(JsonNode value) implements RpcResponse {}

  /**
   * No answer that counts, because providers gave different ones, or the call was not made.
   *
   * @param why in words that are safe to be passed on
   */
  record Unknown(String why) implements RpcResponse {}

  /**
   * An error.
   *
   * @param code the error's code, 0 where there was no answer at all
   * @param message in the node's words: for telling errors apart, never to be passed on
   * @param data for a revert, what the contract gave as its reason, in hex; else empty
   */
  record Failure(int code, String message, String data) implements RpcResponse {
    private static final int REVERTED = 3;
    private static final int REVERTED_IN_PARITY = -32015;
    private static final int LOWEST_OF_FORM = -32602;
    private static final int HIGHEST_OF_FORM = -32600;
    private static final int INTERNAL = -32603;
    private static final int LIMIT_EXCEEDED = -32005;
    private static final int TOO_MANY = 429;
    private static final int PAYMENT_REQUIRED = 402;

    /** Helios reports every failure with code 1, so only these words identify a stale head. */
    private static final Pattern OUT_OF_SYNC =
        Pattern.compile("out of sync: [0-9]{1,20} seconds behind");

    /** There was no answer to this call. */
    public static final Failure MISSING = new Failure(0, "", "");

    /** Whether the contract reverted: an answer that stays the same until the chain changes. */
    public boolean isRevert() {
      // proxyd uses Parity's code for its own time-out.
      return code == REVERTED
          || code == REVERTED_IN_PARITY && !isBackendDown()
          || mentions("revert", "invalid opcode");
    }

    /** Whether the node does not understand the call, so that another form of it may help. */
    boolean isOfForm() {
      return code >= LOWEST_OF_FORM && code <= HIGHEST_OF_FORM && !isLimit();
    }

    /** Whether the node did not look at the call at all. */
    public boolean isNoAnswer() {
      return code == 0 || code == TOO_MANY;
    }

    /** Whether asking again may help: nothing came, or the node was busy or lags behind. */
    boolean mayPass() {
      return isUnrelatedToSize() || code == INTERNAL && !isRevert() || isBackendDown();
    }

    /** Returns whether a gateway got no answer from the node behind it. */
    public boolean isBackendDown() {
      return mentions("timeout", "timed out", "backend offline", "healthy to serve");
    }

    /** Whether the node was busy or lags behind, so that a smaller call would fail as well. */
    boolean isUnrelatedToSize() {
      return code == 0 || isLimit() || isLagging();
    }

    /** Returns whether the node does not have the requested block yet. */
    public boolean isLagging() {
      return mentions(
          "header not found",
          "header for hash not found",
          "block not found",
          "unknown block",
          "block is out of range",
          "indexing is in progress");
    }

    /** Whether the provider took fewer calls than it was given: of a batch, or of a second. */
    boolean isLimit() {
      return isRateLimit() || code == LIMIT_EXCEEDED || !isRevert() && mentions("batch");
    }

    /**
     * Returns whether the provider wants fewer calls in a period, which includes {@link #isQuota}.
     * Codes differ between providers, so the words count too. A limit on a batch, on gas or in the
     * pool of transactions is not meant.
     */
    public boolean isRateLimit() {
      if (isRevert() || mentions("batch", "gas", "account limit", "in-flight")) {
        return code == TOO_MANY;
      }
      return code == TOO_MANY
          || code == LIMIT_EXCEEDED
          || isQuota()
          || mentions(
              "limit exceeded",
              "limit reached",
              "rate limit",
              "ratelimit",
              "rate exceeded",
              "request limit",
              "credits limited",
              "too many",
              "per second",
              "throughput",
              "capacity",
              "throttl",
              "exceeded the quota");
    }

    /** Returns whether the account has used up the calls of its day or month. */
    boolean isQuota() {
      return !isRevert()
          && (code == PAYMENT_REQUIRED
              || mentions("daily request", "daily credit", "monthly capacity", "monthly quota"));
    }

    /** Whether the node has thrown away the state of the block that was asked for. */
    boolean isPruned() {
      return !isRevert()
          && mentions(
              "missing trie node",
              "historical state",
              "state not available",
              "state is not available",
              "no state available",
              "world state unavailable",
              "state already pruned",
              "pruned");
    }

    /** Whether the node's message contains any of {@code words}, whatever its case. */
    public boolean mentions(String... words) {
      return Stream.of(words).anyMatch(message.toLowerCase(Locale.ROOT)::contains);
    }

    /** For messages: what is safe to repeat. */
    public String describe() {
      if (isPruned()) {
        return "no state for that block: a CHAIN_CONFIRMATIONS above 127 requires an archive"
            + " node";
      }
      Matcher lag = OUT_OF_SYNC.matcher(message);
      if (lag.find()) {
        return describeCode()
            + (" (the light client is " + lag.group())
            + "; check its consensus_rpc and the clock)";
      }
      if (isQuota()) {
        return describeCode() + "; " + ProviderLimitException.QUOTA;
      }
      return isRateLimit() ? describeCode() + " (a rate limit)" : describeCode();
    }

    String describeCode() {
      return code == 0 ? "no answer" : "JSON-RPC error " + code;
    }
  }
}
