package io.novakms.proof;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.math.BigInteger;

/**
 * The statement that a node's wallet signs to endorse the cluster key.
 *
 * @param masterSecretHash the hash of the master secret from which the cluster key is derived
 * @param signer the address of the cluster key
 */
public record ClusterKeyStatement(
    BigInteger chainId,
    Wallet kmsRegistry,
    SecretHash masterSecretHash,
    Wallet signer,
    long latestGeneration) {
  /** Returns the text that is signed with EIP-191. */
  public String text() {
    return String.join(
        ":",
        "NovaKMS:ClusterKey",
        chainId.toString(),
        kmsRegistry.address(),
        masterSecretHash.toString(),
        signer.address(),
        Long.toString(latestGeneration));
  }
}
