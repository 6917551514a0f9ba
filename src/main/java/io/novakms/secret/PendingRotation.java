package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.SecretHash;
import io.novakms.peer.PeerSet;
import io.novakms.registry.ChainSnapshot;
import java.util.Optional;

/** The part of a rotation that takes place in the tick's check of the master secret. */
public interface PendingRotation {
  /**
   * Returns the hash to offer while {@code chain} shows none: a candidate's, or {@code own}. Empty
   * if the node should read the chain again before it decides.
   */
  Optional<SecretHash> offerInsteadOf(SecretHash own, ChainSnapshot chain);

  /** Returns the candidate with this hash, even if its rotation was cancelled. */
  Optional<MasterSecret> find(SecretHash onChain);

  /**
   * Takes note of the outcome of a check.
   *
   * @param isKept whether a verified secret will survive a restart as far as this node's TEE
   *     allows, so that its copy among the candidates is no longer needed
   */
  void checked(ChainSnapshot chain, PeerSet peers, SecretCheck check, boolean isKept);
}
