package io.novakms.auth;

import io.novakms.config.KmsConfig;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.stream.Stream;

/** The limits of a node's clients. Thread-safe. */
public final class RateLimits {
  /** An address is never slowed down below the default of {@code PUBLIC_RATE_LIMIT_PER_MINUTE}. */
  private static final int MIN_PACE_PER_MINUTE = 600;

  /** The request's own nonce, and one that its process may have fetched just before it ended. */
  private static final int NONCES_PER_PROOF = 2;

  private final RateLimiter requests;
  private final RateLimiter nonces;
  private final RateLimiter looks;
  private final RateLimiter pace;
  private final KnownCallers known;
  private final WalletRates wallets;
  private final RateLimiter apps;
  private final HolderRates holders;

  /** Whether {@link #wallets} replaces {@link #requests} for registered wallets. */
  private volatile boolean limitsPerWallet;

  private RateLimits(Ticker ticker) {
    this.requests =
        RateLimiter.byCost(
            Integer.MAX_VALUE, ticker, "The operator can set a higher RATE_LIMIT_PER_MINUTE");
    this.nonces = new RateLimiter(Integer.MAX_VALUE, ticker);
    this.looks = new RateLimiter(Integer.MAX_VALUE, ticker);
    this.pace = new RateLimiter(Integer.MAX_VALUE, ticker);
    this.known = new KnownCallers(ticker);
    this.wallets = WalletRates.standard(ticker);
    this.apps =
        RateLimiter.byCost(
            _ -> Optional.empty(),
            ticker,
            "The operator can raise KMS_APP_RATE_LIMIT_PER_MINUTE or KMS_APP_RATE_EXCEPTIONS");
    this.holders = new HolderRates(ticker);
  }

  /** Returns the limits of a node with this {@code config}, with no request counted yet. */
  public static RateLimits of(KmsConfig config, Ticker ticker) {
    RateLimits limits = new RateLimits(ticker);
    limits.follow(config);
    return limits;
  }

  /** Returns limits that no caller reaches. */
  public static RateLimits unlimited(Ticker ticker) {
    return new RateLimits(ticker);
  }

  /** Adopts the rates and the operators of {@code config}. No bucket is refilled by that. */
  public void follow(KmsConfig config) {
    KmsConfig.Auth settings = config.auth();
    requests.setRate(settings.rateLimitPerMinute());
    nonces.setRate(settings.nonceRateLimitPerMinute());
    looks.setRate(settings.publicRateLimitPerMinute());
    pace.setRate(Math.max(MIN_PACE_PER_MINUTE, settings.publicRateLimitPerMinute()));
    known.setOperators(
        Stream.concat(settings.operators().stream(), settings.backupOperators().stream()).toList());
    limitsPerWallet = settings.limitsPerWallet();
    apps.setRates(app -> config.apps().rateOf((AppId) app));
    holders.setLimits(config.apps());
  }

  /** Returns the limit of the routes of apps: {@code RATE_LIMIT_PER_MINUTE}. */
  public RateLimiter requests() {
    return requests;
  }

  /** Returns the limit of {@code GET /nonce}: {@code NONCE_RATE_LIMIT_PER_MINUTE}. */
  public RateLimiter nonces() {
    return nonces;
  }

  /** Returns the limit of the public routes: {@code PUBLIC_RATE_LIMIT_PER_MINUTE}. */
  public RateLimiter looks() {
    return looks;
  }

  /** Returns the limit of all unauthenticated requests together; responses beyond it wait. */
  public RateLimiter pace() {
    return pace;
  }

  /** Returns the callers that each have their own limit at a shared address. */
  public KnownCallers known() {
    return known;
  }

  /**
   * Counts {@code requests} requests of all instances of {@code app} together, for a call that
   * costs {@code total}.
   *
   * @throws RateLimitedException if the app has a limit and is over it
   */
  public void checkApp(AppId app, int requests, int total) {
    apps.count(app, requests, total, "too many requests from the instances of this app together");
  }

  /** Returns the further limits of the holders of grants. */
  public HolderRates holders() {
    return holders;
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
    checkProven(client, wallet, known.contains(wallet));
  }

  private void checkProven(ClientAddress client, Wallet wallet, boolean isKnown) {
    refund(nonces, client, NONCES_PER_PROOF);
    if (!isKnown) {
      requests.checkNewcomer(client);
    } else if (limitsPerWallet) {
      wallets.answered().checkWallet(wallet, 1, 1);
    } else {
      requests.checkCaller(client, wallet);
    }
  }

  /**
   * Like {@link #checkProven}, for an instance of an app. With the default limits, {@linkplain
   * UnknownWallets unknown wallets} have a limit of their own, so they lock out no known one.
   *
   * @throws RateLimitedException if the request is over a limit
   */
  public void checkInstance(ClientAddress client, Wallet wallet) {
    boolean isKnown = known.contains(wallet) || known.isHolder(wallet);
    if (!limitsPerWallet || isKnown) {
      checkProven(client, wallet, isKnown);
      return;
    }
    refund(nonces, client, NONCES_PER_PROOF);
    try {
      wallets.unknown().check(client, wallet);
    } catch (RateLimitedException e) {
      refundRequest(client);
      throw e;
    }
  }

  /** Returns a proven request to its address's limit, as when the registry can't be asked. */
  public void refundRequest(ClientAddress client) {
    refund(requests, client, 1);
  }

  /** A shared address was not charged, and a limit that the operator has set gives no refunds. */
  private void refund(RateLimiter limiter, ClientAddress client, int tokens) {
    if (limitsPerWallet && !client.isShared()) {
      limiter.refund(client, tokens);
    }
  }

  /**
   * Moves a request from its address's limit to that of the registered {@code wallet}. Callers that
   * prove nothing thus keep their limits, even at the address of a busy app.
   *
   * @throws RateLimitedException if the wallet is over its limit
   */
  public void checkRegistered(ClientAddress client, Wallet wallet) {
    if (limitsPerWallet) {
      refundRequest(client);
      wallets.unknown().admitted(wallet);
      wallets.work().checkCredit(wallet);
      wallets.admitted().checkWallet(wallet, 1, 1);
    }
  }

  /**
   * Moves a request that the registry has refused from its address's limit to that of {@code
   * wallet}.
   *
   * @throws RateLimitedException if the wallet is over its limit
   */
  public void checkUnregistered(ClientAddress client, Wallet wallet) {
    if (limitsPerWallet) {
      refundRequest(client);
      wallets
          .unregistered()
          .count(wallet, 1, 1, "too many requests from a wallet that the registry does not admit");
    }
  }

  /**
   * Counts an admitted request as {@code cost} requests in total.
   *
   * @throws RateLimitedException if that is over the limit
   */
  public void checkCost(ClientAddress client, Wallet wallet, int cost) {
    if (limitsPerWallet) {
      wallets.admitted().checkWallet(wallet, cost - 1, cost);
    } else if (client.isShared()) {
      requests.checkWallet(wallet, cost - 1, cost);
    } else {
      requests.checkAddress(client, cost - 1, cost);
    }
  }

  /**
   * Counts an answered request of {@code wallet}, which may leave it in debt. A limit that the
   * operator has set is spared, because it may be too low for a few large values.
   *
   * @param size how many further requests its size counts as
   * @param work how many requests its other work counts as; see {@link WalletRates#work}
   */
  public void charge(Wallet wallet, long size, long work) {
    if (limitsPerWallet && size > 0) {
      wallets.admitted().charge(wallet, size);
    }
    if (limitsPerWallet && work > 0) {
      wallets.work().charge(wallet, work);
    }
  }

  /** Returns how many requests of apps were refused, by address, wallet or app. */
  public long refusedRequests() {
    return requests.refused() + wallets.refused() + apps.refused() + holders.refused();
  }
}
