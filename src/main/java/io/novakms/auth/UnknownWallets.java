package io.novakms.auth;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;

/**
 * Limits how many wallets an address may present that the registry has not admitted. A wallet costs
 * nothing to make up, and each causes a look-up. It counts once a minute, however often it calls,
 * and is refunded when it is admitted, so registered instances may arrive at any rate. Bounded and
 * thread-safe.
 */
public final class UnknownWallets {
  private final Cache<Wallet, ClientAddress> charged;
  private final RateLimiter addresses;

  UnknownWallets(int perMinute, Ticker ticker) {
    this.addresses = new RateLimiter(perMinute, ticker);
    this.charged = Caches.expiring(RateLimiter.MAX_CLIENTS, Duration.ofMinutes(1), ticker);
  }

  /**
   * Counts {@code wallet} against the address of {@code client}, unless it counts already.
   *
   * @throws RateLimitedException if the address is over its limit
   */
  void check(ClientAddress client, Wallet wallet) {
    charged.get(
        wallet,
        first -> {
          addresses.count(client.network(), 1, 1, RateLimiter.TOO_MANY_UNKNOWN);
          return client;
        });
  }

  /** Refunds {@code wallet} to the address that it was counted against, if there is one. */
  void admitted(Wallet wallet) {
    ClientAddress client = charged.getIfPresent(wallet);
    if (client != null && charged.asMap().remove(wallet, client)) {
      addresses.refund(client, 1);
    }
  }

  /** Returns how many requests were over the limit. */
  long refused() {
    return addresses.refused();
  }
}
