package io.novakms.sync;

import io.novakms.diagnostics.LogContext;
import io.novakms.diagnostics.RedactedFailure;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.model.KmsException;
import io.novakms.model.Word;
import io.novakms.peer.Failures;
import io.novakms.peer.PeerException;
import java.lang.System.Logger.Level;
import java.util.concurrent.RejectedExecutionException;

/**
 * Why a batch was not acknowledged.
 *
 * @param kind what it means for the next attempt
 * @param detail in this node's own words, for an operator
 */
public record PushFailure(Kind kind, String detail) {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");
  private static final int BAD_REQUEST = 400;
  private static final int PAYLOAD_TOO_LARGE = 413;
  private static final int UNAVAILABLE = 503;

  /** The kinds of failure. Their words appear in {@code /status} and in metrics. */
  public enum Kind implements Word {
    /** No connection. */
    UNREACHABLE,
    /** No answer in time. */
    TIMED_OUT,
    /** It says that its gate is closed. */
    NOT_SERVING,
    /** It can't take this body, for its size or for what is in it; a smaller one may do. */
    NOT_TAKEN,
    /** It refuses, with another status. */
    REFUSED,
    /** The answer does not come from it. */
    UNTRUSTED,
    /** The answer is too long for this node, or for its TEE. */
    TOO_LARGE,
    /** The answer is none. */
    GARBLED,
    /** This node could not send it: its TEE does not answer, or the like. */
    NOT_SENT,
    /** A fault of this node. */
    INTERNAL
  }

  /** What a failed future stands for. */
  public static PushFailure of(Throwable thrown) {
    return switch (Failures.cause(thrown)) {
      case PeerException peers -> new PushFailure(kind(peers), peers.getMessage());
      case NotAcknowledgedException answer -> new PushFailure(Kind.GARBLED, answer.getMessage());
      // What this node's TEE does not seal in one piece may do in smaller ones.
      case KmsException own when own.kind() == KmsException.Kind.TOO_LARGE ->
          new PushFailure(Kind.NOT_TAKEN, own.getMessage());
      case KmsException own -> new PushFailure(Kind.NOT_SENT, own.getMessage());
      case RejectedExecutionException _ ->
          new PushFailure(Kind.NOT_SENT, "the server has no thread for it");
      case null, default -> new PushFailure(Kind.INTERNAL, "internal error; see this node's log");
    };
  }

  /** As {@link #of}, and logs a fault of this node, to which the detail then refers. */
  public static PushFailure logged(String what, Throwable thrown) {
    PushFailure failure = of(thrown);
    if (failure.kind() == Kind.INTERNAL) {
      LOG.log(Level.ERROR, what + " failed", new RedactedFailure(thrown));
    }
    return failure;
  }

  private static Kind kind(PeerException failure) {
    return switch (failure.fault()) {
      case UNREACHABLE -> Kind.UNREACHABLE;
      case TIMED_OUT -> Kind.TIMED_OUT;
      case UNTRUSTED -> Kind.UNTRUSTED;
      case TOO_LARGE -> Kind.TOO_LARGE;
      case GARBLED -> Kind.GARBLED;
      case REFUSED ->
          switch (failure.status().orElse(0)) {
            case UNAVAILABLE -> Kind.NOT_SERVING;
            case PAYLOAD_TOO_LARGE, BAD_REQUEST -> Kind.NOT_TAKEN;
            default -> Kind.REFUSED;
          };
    };
  }
}
