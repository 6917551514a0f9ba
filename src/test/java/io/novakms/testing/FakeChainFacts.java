package io.novakms.testing;

import io.novakms.model.Wallet;
import io.novakms.registry.ChainFacts;
import java.math.BigInteger;
import java.time.Instant;

/** The chain of the known answers for key proofs, at a time that a test sets. */
public final class FakeChainFacts implements ChainFacts {
  private volatile Instant blockTime = Instant.ofEpochSecond(1_767_225_600);

  /** Makes {@code unixSeconds} the timestamp of the newest block. */
  public void setBlockTime(long unixSeconds) {
    blockTime = Instant.ofEpochSecond(unixSeconds);
  }

  @Override
  public BigInteger chainId() {
    return BigInteger.valueOf(8453);
  }

  @Override
  public Wallet kmsRegistry() {
    return Wallet.parse("0x8f67cb636ac9a06b8e053c5aa61885daffe57570");
  }

  @Override
  public Instant newestBlockTime() {
    return blockTime;
  }
}
