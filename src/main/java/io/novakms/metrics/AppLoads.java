package io.novakms.metrics;

import com.github.benmanes.caffeine.cache.LoadingCache;
import io.novakms.cache.Caches;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts each app's requests of the last {@link RecentRequests#WINDOW}, in steps of one minute.
 * Only operators see these counts; they are not metrics, because nothing bounds the number of apps.
 *
 * <p>At most {@value #MAX_APPS} apps are remembered. Beyond that, the apps that call least are
 * forgotten first. Thread-safe.
 */
public final class AppLoads {
  static final int MAX_APPS = 10_000;

  private static final int STEPS = 5;

  private final LoadingCache<AppId, RecentRequests> apps;

  AppLoads(Ticker ticker) {
    this.apps =
        Caches.whileUsed(MAX_APPS, RecentRequests.WINDOW, ticker)
            .build(app -> new RecentRequests(ticker, STEPS));
  }

  /** Counts a request of {@code app} that was answered with the HTTP status {@code status}. */
  public void record(AppId app, int status) {
    RecentRequests recent = apps.get(app);
    recent.answered(RequestMeters.isRefusal(status));
    if (RequestMeters.isFailure(status)) {
      recent.failed();
    }
  }

  /**
   * Adds what an executed batch counts for beyond the one request that {@link #record} counts.
   *
   * @param cost the number of requests that the rate limits count for the batch
   * @param worstStatus the highest status of its operations
   */
  public void addBatch(AppId app, int cost, int worstStatus) {
    addCost(app, cost);
    if (RequestMeters.isFailure(worstStatus)) {
      apps.get(app).failed();
    }
  }

  /** Counts a request that is also counted as answered as {@code cost} requests in total. */
  public void addCost(AppId app, int cost) {
    RecentRequests recent = apps.get(app);
    for (int counted = 1; counted < cost; counted++) {
      recent.answered(false);
    }
  }

  /** Returns the counts of every app that has called within the window. */
  public Map<AppId, RecentRequests.Totals> totals() {
    apps.cleanUp();
    Map<AppId, RecentRequests.Totals> totals = new HashMap<>();
    apps.asMap().forEach((app, recent) -> totals.put(app, recent.totals()));
    totals.values().removeIf(counts -> counts.answered() == 0);
    return totals;
  }
}
