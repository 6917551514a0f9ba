package io.novakms.budget;

import io.novakms.model.Wallet;
import io.novakms.policy.Charge;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import java.math.BigInteger;
import java.util.List;

/**
 * The amounts that one signature charges.
 *
 * @param address the address of the signing key, which selects the ledger
 * @param identity equal for signatures of which at most one can take effect
 * @param charges at most one for each budget
 */
public record Spending(Wallet address, BigInteger identity, List<Charge> charges) {
  private static final int NONCE_BITS = 256;

  /** Drops charges of zero. */
  public Spending {
    charges = charges.stream().filter(charge -> charge.amount().signum() > 0).toList();
  }

  /** Identifies a transaction by its chain and nonce, and anything else by its digest. */
  public static Spending of(Wallet address, Signable signable, List<Charge> charges) {
    // The lowest bit keeps the two kinds of identity apart.
    BigInteger identity =
        signable instanceof EthereumTransaction transaction
            ? transaction
                .chainId()
                .shiftLeft(NONCE_BITS)
                .or(transaction.nonce())
                .shiftLeft(1)
                .setBit(0)
            : new BigInteger(1, signable.input()).shiftLeft(1);
    return new Spending(address, identity, charges);
  }

  @Override
  public String toString() {
    return "Spending[details hidden]";
  }
}
