package io.novakms.secret.rotation;

import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.VerifiedSecret;
import java.util.List;
import java.util.stream.Stream;

/** What one tick read from the chain, and the outcome of its check of the master secret. */
record ChainView(Wallet self, ChainSnapshot chain, PeerSet peers, SecretCheck check) {
  /** Returns all members in order, including this node and those whose record is unknown. */
  List<Wallet> members() {
    return Stream.concat(Stream.of(self), peers.wallets().stream()).distinct().sorted().toList();
  }

  /** Returns whether the hash is zero, or was set too recently to count. */
  boolean isHashChanging() {
    return chain.masterSecretHash().isEmpty() || chain.hashAwaits().isPresent();
  }

  /**
   * Returns the verified secret.
   *
   * @throws RotationRefusedException if the tick did not verify one
   */
  VerifiedSecret secret() {
    if (check instanceof SecretCheck.Verified verified) {
      return verified.secret();
    }
    SecretCheck.NotYet why = (SecretCheck.NotYet) check;
    throw new RotationRefusedException(
        isHashChanging()
            ? "the hash on the chain was reset, and a new one is not final yet: wait until the"
                + " nodes serve again. This node is closed with "
                + why.reason().code()
                + ": "
                + why.detail()
            : "this node has not verified its master secret ("
                + why.reason().code()
                + "): ask a node that serves");
  }
}
