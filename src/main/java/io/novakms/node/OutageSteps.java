package io.novakms.node;

import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;

/**
 * The calls with which a {@link NodeTick} keeps the node ready for an outage of the chain. {@code
 * GraceGraph} implements them. Each returns in bounded time.
 */
public interface OutageSteps {
  /** Probes the peers if the chain is unreachable, and notes that a read of the chain begins. */
  void watch();

  /** Ends a grace period, because the chain has answered and lists this node. */
  void end(PeerSet members);

  /** Starts reading from the chain what apps will need while it is unreachable. */
  void prepare();

  /** Starts exchanging the lists of recent callers, so that every member knows them. */
  void exchangeCallers(VerifiedSecret secret, PeerSet members);
}
