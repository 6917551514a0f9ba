package io.novakms.auth;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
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

  private volatile Set<Wallet> operators = Set.of();
  private final Cache<Wallet, Boolean> wallets;

  /** An app can make any number of holders, so they displace only each other. */
  private final Cache<Wallet, Boolean> holders;

  /** Creates an empty set; {@code ticker} measures the day. */
  KnownCallers(Ticker ticker) {
    this.wallets = Caches.expiring(MOST, KNOWN, ticker);
    this.holders = Caches.expiring(MOST, KNOWN, ticker);
  }

  /** Replaces the operators. */
  void setOperators(Collection<Wallet> changed) {
    operators = Set.copyOf(changed);
  }

  /** The registry knows {@code wallet}, which has just proven itself. */
  public void add(Wallet wallet) {
    wallets.put(wallet, true);
  }

  /** As {@link #add}, for the holder of a valid grant. */
  public void addHolder(Wallet wallet) {
    holders.put(wallet, true);
  }

  /** Returns whether {@code wallet} has held a grant. That earns it no share of its own. */
  boolean isHolder(Wallet wallet) {
    return holders.getIfPresent(wallet) != null;
  }

  /** Whether {@code wallet} is one of them. */
  public boolean contains(Wallet wallet) {
    return wallets.getIfPresent(wallet) != null || operators.contains(wallet);
  }
}
