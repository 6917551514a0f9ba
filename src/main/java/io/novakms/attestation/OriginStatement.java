package io.novakms.attestation;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.Optional;

/**
 * The statement by which a node's wallet says that this node drew the newest generation of a master
 * secret from its TEE. A node signs it nowhere else, and no other signed text has its prefix.
 *
 * @param hash the hash of the whole secret, up to {@code generation}
 * @param previous the hash of the secret that the generation extends; empty for generation 0. It
 *     lets a verifier who knows no secret follow the records back to an older generation
 */
public record OriginStatement(
    BigInteger chainId,
    Wallet kmsRegistry,
    SecretHash hash,
    int generation,
    Optional<SecretHash> previous) {
  /** Checks that the generation exists, and that exactly the first has no previous hash. */
  public OriginStatement {
    if (generation < 0
        || generation > MasterSecret.MAX_GENERATION
        || previous.isEmpty() != (generation == 0)) {
      throw new IllegalArgumentException("the generation and the previous hash do not agree");
    }
  }

  /** Returns the text that is signed with EIP-191. */
  public String text() {
    String before = previous.map(SecretHash::toString).orElse("none");
    return "NovaKMS:SecretOrigin:%s:%s:%s:%s:%s"
        .formatted(chainId, kmsRegistry.address(), hash, generation, before);
  }
}
