package io.novakms.auth;

import io.novakms.model.Ticker;

/**
 * The rate limits of each proven, registered wallet. They apply unless the operator has set {@code
 * RATE_LIMIT_PER_MINUTE}.
 *
 * @param admitted limits the requests that are executed. Its refusals are sealed
 * @param answered limits the requests that get a sealed response, be it a refusal. Sealing costs
 *     calls to the TEE, so a wallet that ignores its refusals must not cause any number of them
 */
public record WalletRates(RateLimiter admitted, RateLimiter answered) {
  /** 100 requests a second. */
  private static final int PER_MINUTE = 6_000;

  /** Returns the default limits, with no request counted yet. */
  public static WalletRates standard(Ticker ticker) {
    return new WalletRates(
        new RateLimiter(PER_MINUTE, ticker), new RateLimiter(2 * PER_MINUTE, ticker));
  }

  /** Returns how many requests were refused. */
  long refused() {
    return admitted.refused() + answered.refused();
  }
}
