package io.novakms.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;

/**
 * The wallets that have proven themselves to this node within a day, and that the registry knew. No
 * stranger gets in: to be registered costs something. That they may call is not said. Bounded, and
 * safe for use by many threads. Operators are always known, because they need no look-up.
 */
public final class KnownCallers {
  private static final int MOST = 16_384;
  private static final Duration KNOWN = Duration.ofDays(1);

  private final Set<Wallet> operators;
  private final Cache<Wallet, Boolean> wallets;

  /** Knows only the {@code operators} so far; {@code ticker} measures the day. */
  public KnownCallers(Collection<Wallet> operators, Ticker ticker) {
    this.operators = Set.copyOf(operators);
    this.wallets =
        Caffeine.newBuilder()
            .maximumSize(MOST)
            .expireAfterWrite(KNOWN)
            .ticker(ticker::nanos)
            // Evicting here, not on a pool of the JVM that belongs to the server.
            .executor(Runnable::run)
            .build();
  }

  /** The registry knows {@code wallet}, which has just proven itself. */
  public void add(Wallet wallet) {
    wallets.put(wallet, true);
  }

  /** Whether {@code wallet} is one of them. */
  public boolean contains(Wallet wallet) {
    return wallets.getIfPresent(wallet) != null || operators.contains(wallet);
  }
}
