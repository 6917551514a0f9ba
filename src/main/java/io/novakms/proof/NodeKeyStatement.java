package io.novakms.proof;

import io.novakms.crypto.Sha256;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;

/**
 * The statement that a cluster key signs to certify a node. A client that has pinned the cluster
 * key can then recognize the node without trusting the registry.
 *
 * @param wallet the wallet that signs the node's responses
 * @param publicKey the key for which requests to the node are sealed
 */
public record NodeKeyStatement(Wallet wallet, TeePublicKey publicKey) {
  /** Returns the text that is signed with EIP-191. */
  public String text() {
    return "NovaKMS:NodeKey:" + wallet.address() + ":" + Sha256.hexOf(publicKey.spki());
  }
}
