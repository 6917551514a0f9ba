package io.novakms.testing;

import io.novakms.auth.ClientAddress;
import io.novakms.auth.RateLimitedException;
import io.novakms.auth.RateLimits;
import io.novakms.model.Wallet;
import java.net.InetAddress;

/** Finds out what the default rate limits have counted for a wallet, while time stands still. */
public final class WalletCount {
  /** The size of each of a wallet's buckets. */
  public static final int PER_MINUTE = 6_000;

  private static final ClientAddress SHARED =
      new ClientAddress(InetAddress.getLoopbackAddress(), true);

  private WalletCount() {}

  /** Returns the count of its requests or of its work, whichever is higher. It empties a bucket. */
  public static int of(RateLimits limits, Wallet wallet) {
    for (int counted = PER_MINUTE; ; counted--) {
      try {
        limits.checkRegistered(SHARED, wallet);
      } catch (RateLimitedException _) {
        return counted;
      }
      limits.charge(wallet, 0, 1);
    }
  }
}
