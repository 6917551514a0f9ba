package io.novakms.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The proven wallets that the registry has just refused. A node caches a refusal, so repeating the
 * request causes no call to the chain, and need not count against the address that the wallet may
 * share with healthy apps. The wallet has a limit of its own instead. Bounded and thread-safe.
 */
public final class RefusedWallets {
  /** The longest time for which a node caches a refusal. */
  private static final Duration MAX_CACHED = Duration.ofSeconds(10);

  private final Cache<Wallet, Boolean> recent;
  private final RateLimiter limiter;

  /**
   * Creates an empty set.
   *
   * @param perMinute how many refusals one wallet may get a minute
   * @param cacheTtl {@code REGISTRY_CACHE_TTL_SECONDS}
   */
  RefusedWallets(int perMinute, Duration cacheTtl, Ticker ticker) {
    this.limiter = new RateLimiter(perMinute, ticker);
    this.recent =
        Caffeine.newBuilder()
            .maximumSize(RateLimiter.MAX_CLIENTS)
            .expireAfterWrite(Collections.min(List.of(cacheTtl, MAX_CACHED)))
            .ticker(ticker::nanos)
            .executor(Runnable::run)
            .build();
  }

  /** Records a refusal of {@code wallet}, and returns whether it repeats one that is cached. */
  boolean isRepeated(Wallet wallet) {
    return recent.asMap().putIfAbsent(wallet, true) != null;
  }

  /**
   * Counts a refusal against the wallet's own limit.
   *
   * @throws RateLimitedException if the wallet is over it
   */
  void check(Wallet wallet) {
    limiter.count(wallet, 1, 1, "too many requests from a wallet that the registry does not admit");
  }

  /** Returns how many requests were over the limit. */
  long refused() {
    return limiter.refused();
  }
}
