package io.novakms.node;

import io.novakms.peer.PeerSet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.VerifiedSecret;

/** The calls of a {@link NodeTick} to {@code SecretBean}. Each returns in bounded time. */
public interface SecretSteps {
  /** Returns the master secret if its hash is the chain's, or the reason why there is none yet. */
  SecretCheck check(ChainSnapshot chain, Member self, PeerSet members);

  /** Starts asking peers for the records of the secret's origin that this node lacks. */
  void completeOrigins(VerifiedSecret secret, PeerSet members);
}
