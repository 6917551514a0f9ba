package io.novakms.auth;

import io.novakms.config.AppLimits;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rate limits that all instances of an app share. Bounded and thread-safe. */
public final class AppRates {
  private final AppLimits limits;
  private final Map<Integer, RateLimiter> limitersByRate;

  AppRates(AppLimits limits, Ticker ticker) {
    this.limits = limits;
    this.limitersByRate =
        Stream.concat(
                limits.requestsPerMinute().stream(), limits.rateExceptions().values().stream())
            .distinct()
            .collect(
                Collectors.toUnmodifiableMap(
                    Function.identity(), rate -> new RateLimiter(rate, ticker)));
  }

  /**
   * Counts {@code requests} requests of {@code app}, for a call that costs {@code total}.
   *
   * @throws RateLimitedException if the app has a limit and is over it
   */
  public void check(AppId app, int requests, int total) {
    limits.rateOf(app).ifPresent(rate -> limitersByRate.get(rate).checkApp(app, requests, total));
  }

  /** Returns how many requests were refused. */
  long refused() {
    return limitersByRate.values().stream().mapToLong(RateLimiter::refused).sum();
  }
}
