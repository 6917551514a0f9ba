package io.novakms.policy;

import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.function.Supplier;

/** The key's address as a number, computed at most once because that is slow. Not thread-safe. */
final class OwnAddress implements Supplier<BigInteger> {
  private final Supplier<Wallet> source;
  private BigInteger address;

  OwnAddress(Supplier<Wallet> source) {
    this.source = source;
  }

  @Override
  public BigInteger get() {
    if (address == null) {
      address = new BigInteger(1, source.get().bytes());
    }
    return address;
  }
}
