package io.novakms.auth;

import io.novakms.model.Ticker;

/**
 * The rate limits of each proven wallet. They apply unless the operator has set {@code
 * RATE_LIMIT_PER_MINUTE}.
 *
 * @param admitted limits the requests that are executed. Its refusals are sealed
 * @param work limits the work that a request's operations and size do not show. In a bucket of its
 *     own, it slows a wallet down only if it exceeds what those count as
 * @param answered limits the requests that get a sealed response, be it a refusal. Sealing costs
 *     calls to the TEE, so a wallet that ignores its refusals must not cause any number of them
 * @param unregistered limits the requests that the registry refuses
 * @param unknown limits the wallets at an address that the registry has not admitted
 */
public record WalletRates(
    RateLimiter admitted,
    RateLimiter work,
    RateLimiter answered,
    RateLimiter unregistered,
    UnknownWallets unknown) {
  /** 100 requests a second. */
  private static final int PER_MINUTE = 6_000;

  /** The default of {@code RATE_LIMIT_PER_MINUTE}. */
  private static final int UNREGISTERED_PER_MINUTE = 120;

  /** Returns the default limits, with no request counted yet. */
  public static WalletRates standard(Ticker ticker) {
    String step =
        "Use more instances or nodes, or have the operator set RATE_LIMIT_PER_MINUTE above "
            + PER_MINUTE;
    return new WalletRates(
        RateLimiter.byCost(PER_MINUTE, ticker, step),
        RateLimiter.withDebts(PER_MINUTE, ticker, step),
        new RateLimiter(2 * PER_MINUTE, ticker),
        new RateLimiter(UNREGISTERED_PER_MINUTE, ticker),
        new UnknownWallets(UNREGISTERED_PER_MINUTE, ticker));
  }

  /** Returns how many requests were refused. */
  long refused() {
    return admitted.refused()
        + work.refused()
        + answered.refused()
        + unregistered.refused()
        + unknown.refused();
  }
}
