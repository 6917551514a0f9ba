package io.novakms.auth;

import io.novakms.config.AppLimits;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import java.util.Optional;

/** The rate limits that all instances of an app share. Bounded and thread-safe. */
public final class AppRates {
  private final RateLimiter limiter;

  AppRates(Ticker ticker) {
    this.limiter =
        RateLimiter.byCost(
            app -> Optional.empty(),
            ticker,
            "The operator can raise KMS_APP_RATE_LIMIT_PER_MINUTE or KMS_APP_RATE_EXCEPTIONS");
  }

  /** Changes the limits, without refilling a bucket. */
  void setLimits(AppLimits limits) {
    limiter.setRates(app -> limits.rateOf((AppId) app));
  }

  /**
   * Counts {@code requests} requests of {@code app}, for a call that costs {@code total}.
   *
   * @throws RateLimitedException if the app has a limit and is over it
   */
  public void check(AppId app, int requests, int total) {
    limiter.checkApp(app, requests, total);
  }

  /** Returns how many requests were refused. */
  long refused() {
    return limiter.refused();
  }
}
