package io.novakms.node;

import io.novakms.model.KmsException;
import io.novakms.model.NotServedException;
import io.novakms.secret.VerifiedSecret;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The permit of a request that the {@link Gate} admitted, with the secret that it needs. To be
 * closed when the request has ended: a drain waits for the permits of apps.
 */
public final class GatePermit implements AutoCloseable {
  private final VerifiedSecret secret;
  private final long leaseEnd;
  private final boolean isInGrace;
  private final Runnable leave;
  private final AtomicBoolean ended = new AtomicBoolean();

  GatePermit(VerifiedSecret secret, long leaseEnd, boolean isInGrace, Runnable leave) {
    this.secret = secret;
    this.leaseEnd = leaseEnd;
    this.isInGrace = isInGrace;
    this.leave = leave;
  }

  /**
   * One that no gate knows of, for a request that the node sends itself with a throwaway secret.
   */
  public static GatePermit forWarmUp(VerifiedSecret throwaway) {
    return new GatePermit(throwaway, 0, false, () -> {});
  }

  /** The master secret, verified. */
  public VerifiedSecret secret() {
    return secret;
  }

  /** Returns when the lease of the last good reading ends or ended, on the ticker. */
  public long leaseEnd() {
    return leaseEnd;
  }

  /** Returns whether the lease has ended, so that the membership may have changed unseen. */
  public boolean isInGrace() {
    return isInGrace;
  }

  /**
   * Refuses an operation that needs a current membership, if the node is {@linkplain #isInGrace in
   * grace}.
   *
   * @param operation its name for the message, such as "a write"
   * @throws KmsException UNAVAILABLE in grace
   */
  public void requireChain(String operation) {
    if (isInGrace) {
      throw refusalInGrace(operation);
    }
  }

  /** Returns the error with which a node in its grace period refuses {@code operation}. */
  public static KmsException refusalInGrace(String operation) {
    return new NotServedException(
        NotServedException.Why.CHAIN_UNREACHABLE,
        "this node can't read the chain (chain_unreachable), so it refuses "
            + operation
            + " and has changed nothing: try again when the chain is back");
  }

  /** Ends it; a second time does nothing. */
  @Override
  public void close() {
    if (ended.compareAndSet(false, true)) {
      leave.run();
    }
  }
}
