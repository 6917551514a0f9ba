package io.novakms.secret.custody;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;

/**
 * The secret that shares have to make, by what the latest tick saw: the one that this node lacks,
 * or the one that it has. One thread says what was seen; all may ask.
 */
final class WantedSecret {
  /** The chain's hash, and whether shares can recover its secret now, or rehearse that. */
  private record Seen(Purpose wanted, SecretHash hash, long at) {}

  private final Duration fresh;
  private final Ticker ticker;
  private volatile Seen seen;

  /**
   * Nothing was seen yet.
   *
   * @param fresh how long what a tick saw counts
   */
  WantedSecret(Duration fresh, Ticker ticker) {
    this.fresh = fresh;
    this.ticker = ticker;
  }

  /** This node has the secret with the chain's hash. */
  void isHeld(VerifiedSecret secret) {
    seen = new Seen(Purpose.REHEARSE, secret.hash(), ticker.nanos());
  }

  /**
   * This node lacks the secret with the hash {@code onChain}.
   *
   * @return whether it lacked the same one before
   */
  boolean isMissing(SecretHash onChain) {
    Seen before = seen;
    seen = new Seen(Purpose.RECOVER, onChain, ticker.nanos());
    return before != null && before.wanted() == Purpose.RECOVER && before.hash().equals(onChain);
  }

  /**
   * The hash of the secret that shares for {@code purpose} have to make.
   *
   * @throws KmsException UNAVAILABLE where no tick compared the secret with the chain lately;
   *     BAD_REQUEST, {@link Custody#NOT_WANTED}, where there is nothing to recover, or to rehearse
   */
  SecretHash hashFor(Purpose purpose) {
    Seen now = seen;
    if (now == null || ticker.nanos() - now.at() >= fresh.toNanos()) {
      throw KmsException.unavailable(
          "this node has not compared its secret with the chain: try again later");
    }
    if (now.wanted() != purpose) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          Custody.NOT_WANTED,
          purpose == Purpose.RECOVER
              ? "this node has the master secret: a share can only be rehearsed here"
              : "this node lacks the master secret: a share can't be rehearsed here");
    }
    return now.hash();
  }
}
