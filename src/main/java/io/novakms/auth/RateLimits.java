package io.novakms.auth;

import io.novakms.config.KmsConfig;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.util.List;
import java.util.Optional;

/**
 * The limits of a client.
 *
 * @param requests of the routes of apps: {@code RATE_LIMIT_PER_MINUTE}
 * @param nonces of {@code GET /nonce}: {@code NONCE_RATE_LIMIT_PER_MINUTE}
 * @param looks of what anyone may see: {@code PUBLIC_RATE_LIMIT_PER_MINUTE}
 * @param pace of all unauthenticated requests together; responses beyond it are delayed
 * @param known the callers that are limited each by itself where they share an address
 * @param wallets the limits that replace {@code requests} for registered wallets; empty if the
 *     operator has set {@code RATE_LIMIT_PER_MINUTE}
 */
public record RateLimits(
    RateLimiter requests,
    RateLimiter nonces,
    RateLimiter looks,
    RateLimiter pace,
    KnownCallers known,
    Optional<WalletRates> wallets) {
  /** An address is never slowed down below the default of {@code PUBLIC_RATE_LIMIT_PER_MINUTE}. */
  private static final int MIN_PACE_PER_MINUTE = 600;

  /** Returns the limits of a node with these {@code settings}, with no request counted yet. */
  public static RateLimits of(KmsConfig.Auth settings, Ticker ticker) {
    int publicPerMinute = settings.publicRateLimitPerMinute();
    return new RateLimits(
        new RateLimiter(settings.rateLimitPerMinute(), ticker),
        new RateLimiter(settings.nonceRateLimitPerMinute(), ticker),
        new RateLimiter(publicPerMinute, ticker),
        new RateLimiter(Math.max(MIN_PACE_PER_MINUTE, publicPerMinute), ticker),
        new KnownCallers(settings.operators(), ticker),
        settings.limitsPerWallet() ? Optional.of(WalletRates.standard(ticker)) : Optional.empty());
  }

  /** Returns limits that no caller reaches. */
  public static RateLimits unlimited(Ticker ticker) {
    RateLimiter none = new RateLimiter(Integer.MAX_VALUE, ticker);
    return new RateLimits(
        none, none, none, none, new KnownCallers(List.of(), ticker), Optional.empty());
  }

  /**
   * Counts a request whose caller has proven {@code wallet}, before the registry is asked. At a
   * shared address, which did not count, all unknown wallets count together: a wallet costs nothing
   * to make up, and to look one up costs requests to the chain.
   *
   * @throws RateLimitedException where it is one too many
   */
  public void checkProven(ClientAddress client, Wallet wallet) {
    if (!known.contains(wallet)) {
      requests.checkNewcomer(client);
    } else if (wallets.isPresent()) {
      wallets.get().answered().checkWallet(wallet, 1, 1);
    } else {
      requests.checkCaller(client, wallet);
    }
  }

  /**
   * Moves a request from its address's limit to that of the registered {@code wallet}. If the
   * request is admitted, the address may also fetch one more nonce. Callers that prove nothing thus
   * keep their limits, even at the address of a busy app.
   *
   * @throws RateLimitedException if the wallet is over its limit
   */
  public void checkRegistered(ClientAddress client, Wallet wallet) {
    if (wallets.isPresent()) {
      requests.refund(client);
      wallets.get().admitted().checkWallet(wallet, 1, 1);
      nonces.refund(client);
    }
  }

  /**
   * Counts an admitted request as {@code cost} requests in total.
   *
   * @throws RateLimitedException if that is over the limit
   */
  public void checkCost(ClientAddress client, Wallet wallet, int cost) {
    if (wallets.isPresent()) {
      wallets.get().admitted().checkWallet(wallet, cost - 1, cost);
    } else if (client.isShared()) {
      requests.checkWallet(wallet, cost - 1, cost);
    } else {
      requests.checkAddress(client, cost - 1, cost);
    }
  }

  /** Returns how many requests of apps were refused, by address or by wallet. */
  public long refusedRequests() {
    return requests.refused() + wallets.map(WalletRates::refused).orElse(0L);
  }
}
