package io.novakms.model;

/**
 * A 503 for a request that has changed nothing, with a reason that clients can act on. Its code is
 * the usual {@code service_unavailable}, which released clients know.
 */
public final class NotServedException extends KmsException {
  private static final long serialVersionUID = 1L;

  /** The values of the error's member {@code reason}. */
  public enum Why implements Word {
    /** The node is in its grace period, so other nodes will probably refuse the request too. */
    CHAIN_UNREACHABLE,
    /** The node's newest block is too old to decide the request, so another node may serve it. */
    STALE_BLOCK
  }

  private final Why why;

  /** Creates the refusal; {@code message} is for the caller. */
  public NotServedException(Why why, String message) {
    super(Kind.UNAVAILABLE, message);
    this.why = why;
  }

  /** Returns the reason as the error's body has it. */
  public String reason() {
    return why.word();
  }
}
