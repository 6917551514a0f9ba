package io.novakms.model;

import java.math.BigInteger;

/** Classifies chains by their ids (EIP-155). */
public final class ChainIds {
  private ChainIds() {}

  /**
   * Returns whether {@code id} is that of a development chain: anvil's and Hardhat's, or that of
   * geth's development mode. Every other chain counts as public.
   */
  public static boolean isDevelopment(BigInteger id) {
    return id.equals(BigInteger.valueOf(31_337)) || id.equals(BigInteger.valueOf(1_337));
  }
}
