package io.novakms.auth;

import io.novakms.config.AppLimits;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * The further rate limits of the holders of grants. An app can make any number of them, so they
 * share one limit. Together they get half of any rate that their app has, and each gets half of
 * that. Bounded and thread-safe.
 */
public final class HolderRates {
  /** For an app without a rate: as much as four instances. */
  private static final int PER_MINUTE = 24_000;

  private final RateLimiter all;
  private final RateLimiter each;
  private volatile ToIntFunction<AppId> rateOfEach = _ -> Integer.MAX_VALUE;

  private record Holder(AppId app, Wallet wallet) {}

  HolderRates(Ticker ticker) {
    String step = "The operator can set a higher rate for the app in KMS_APP_RATE_EXCEPTIONS";
    this.all = RateLimiter.byCost(_ -> Optional.empty(), ticker, step);
    this.each = RateLimiter.byCost(_ -> Optional.empty(), ticker, step);
  }

  void setLimits(AppLimits limits) {
    all.setRates(app -> Optional.of(shared(limits, (AppId) app)));
    rateOfEach = app -> Math.ceilDiv(shared(limits, app), 2);
    each.setRates(holder -> Optional.of(rateOfEach.applyAsInt(((Holder) holder).app())));
  }

  private static int shared(AppLimits limits, AppId app) {
    return limits.rateOf(app).map(rate -> Math.ceilDiv(rate, 2)).orElse(PER_MINUTE);
  }

  /** Returns what a call of {@code cost} counts for others: at most one holder's whole bucket. */
  public int capped(AppId app, long cost) {
    return (int) Math.min(cost, rateOfEach.applyAsInt(app));
  }

  /**
   * Counts {@code requests} requests of a holder, for a call that costs {@code total}.
   *
   * @throws RateLimitedException if that is over a limit
   */
  public void check(AppId app, Wallet holder, int requests, int total) {
    each.count(new Holder(app, holder), requests, total, "too many requests from this holder");
    all.count(app, requests, total, "too many requests from the holders of this app's grants");
  }

  /** Counts the size and the work of an answered request, which may leave a debt. */
  public void charge(AppId app, Wallet holder, long requests) {
    if (requests > 0) {
      each.charge(new Holder(app, holder), requests);
      all.charge(app, capped(app, requests));
    }
  }

  long refused() {
    return all.refused() + each.refused();
  }
}
