package io.novakms.testing;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.secret.PendingRotation;
import io.novakms.secret.SecretCheck;
import java.util.Optional;

/** Stands in for rotation in tests of nodes that never rotate. */
public final class NoRotation implements PendingRotation {
  /** Fails the test, because nobody should ask such a node for a candidate. */
  public static MasterSecret candidate(Wallet recipient, SecretHash hash) {
    throw new AssertionError(recipient + " asked for candidate " + hash);
  }

  @Override
  public Optional<SecretHash> offerInsteadOf(SecretHash own, ChainSnapshot chain) {
    return Optional.of(own);
  }

  @Override
  public Optional<MasterSecret> find(SecretHash onChain) {
    return Optional.empty();
  }

  @Override
  public void checked(ChainSnapshot chain, PeerSet peers, SecretCheck check, boolean isKept) {}
}
