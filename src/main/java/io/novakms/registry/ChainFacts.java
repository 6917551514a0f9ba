package io.novakms.registry;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import java.math.BigInteger;
import java.time.Instant;

/** The facts about the chain on which key policies and key proofs depend. */
public interface ChainFacts {
  /**
   * Returns the chain's id (EIP-155).
   *
   * @throws ChainException if it is not known yet and the chain can't be asked
   */
  BigInteger chainId();

  /** Returns the address of {@code KMSRegistry}. */
  Wallet kmsRegistry();

  /**
   * Returns the timestamp of the newest block at which this node verified the registries. Sends no
   * request.
   *
   * @throws ChainException if there is no such block yet
   */
  Instant newestBlockTime();
}
