package io.novakms.auth;

import io.novakms.config.AppLimits;
import io.novakms.config.KmsConfig;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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
 * @param apps the limits of all instances of an app together
 */
public record RateLimits(
    RateLimiter requests,
    RateLimiter nonces,
    RateLimiter looks,
    RateLimiter pace,
    KnownCallers known,
    Optional<WalletRates> wallets,
    AppRates apps) {
  /** An address is never slowed down below the default of {@code PUBLIC_RATE_LIMIT_PER_MINUTE}. */
  private static final int MIN_PACE_PER_MINUTE = 600;

  /** The request's own nonce, and one that its process may have fetched just before it ended. */
  private static final int NONCES_PER_PROOF = 2;

  /** Returns the limits of a node with this {@code config}, with no request counted yet. */
  public static RateLimits of(KmsConfig config, Ticker ticker) {
    KmsConfig.Auth settings = config.auth();
    int publicPerMinute = settings.publicRateLimitPerMinute();
    return new RateLimits(
        new RateLimiter(settings.rateLimitPerMinute(), ticker),
        new RateLimiter(settings.nonceRateLimitPerMinute(), ticker),
        new RateLimiter(publicPerMinute, ticker),
        new RateLimiter(Math.max(MIN_PACE_PER_MINUTE, publicPerMinute), ticker),
        new KnownCallers(
            Stream.concat(settings.operators().stream(), settings.backupOperators().stream())
                .toList(),
            ticker),
        settings.limitsPerWallet()
            ? Optional.of(WalletRates.standard(config, ticker))
            : Optional.empty(),
        new AppRates(config.apps(), ticker));
  }

  /** Returns limits that no caller reaches. */
  public static RateLimits unlimited(Ticker ticker) {
    RateLimiter none = new RateLimiter(Integer.MAX_VALUE, ticker);
    return new RateLimits(
        none,
        none,
        none,
        none,
        new KnownCallers(List.of(), ticker),
        Optional.empty(),
        new AppRates(new AppLimits(Optional.empty(), Map.of(), Map.of()), ticker));
  }

  /**
   * Counts a request whose caller has proven {@code wallet}, before the registry is asked. At a
   * shared address, which did not count, all unknown wallets count together: a wallet costs nothing
   * to make up, and to look one up costs requests to the chain.
   *
   * <p>The address may fetch further nonces, whatever the registry says. Nonces are fetched
   * anonymously, so an unregistered instance could otherwise use up those of its neighbours.
   *
   * @throws RateLimitedException where it is one too many
   */
  public void checkProven(ClientAddress client, Wallet wallet) {
    if (wallets.isPresent() && !client.isShared()) {
      nonces.refund(client, NONCES_PER_PROOF);
    }
    if (!known.contains(wallet)) {
      requests.checkNewcomer(client);
    } else if (wallets.isPresent()) {
      wallets.get().answered().checkWallet(wallet, 1, 1);
    } else {
      requests.checkCaller(client, wallet);
    }
  }

  /**
   * Moves a request from its address's limit to that of the registered {@code wallet}. Callers that
   * prove nothing thus keep their limits, even at the address of a busy app.
   *
   * @throws RateLimitedException if the wallet is over its limit
   */
  public void checkRegistered(ClientAddress client, Wallet wallet) {
    if (wallets.isPresent()) {
      if (!client.isShared()) {
        requests.refund(client, 1);
      }
      wallets.get().admitted().checkWallet(wallet, 1, 1);
    }
  }

  /**
   * Counts a request whose proven {@code wallet} the registry has refused. It stays charged to its
   * address only if it may have caused a call to the chain.
   *
   * @throws RateLimitedException if the wallet is over its limit
   */
  public void checkUnregistered(ClientAddress client, Wallet wallet) {
    if (wallets.isPresent()) {
      RefusedWallets unregistered = wallets.get().unregistered();
      boolean wasCharged = !client.isShared() || !known.contains(wallet);
      if (unregistered.isRepeated(wallet) && wasCharged) {
        requests.refund(client, 1);
      }
      unregistered.check(wallet);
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

  /** Returns how many requests of apps were refused, by address, wallet or app. */
  public long refusedRequests() {
    return requests.refused() + wallets.map(WalletRates::refused).orElse(0L) + apps.refused();
  }
}
