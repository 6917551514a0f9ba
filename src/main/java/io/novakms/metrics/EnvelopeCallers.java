package io.novakms.metrics;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.Set;

/**
 * Remembers the apps whose instances or admins have called this process without a channel within
 * {@link #WINDOW}. A recording of such a call reveals its content once P-384 is broken.
 *
 * <p>At most {@value AppLoads#MAX_APPS} apps are remembered. Thread-safe.
 */
public final class EnvelopeCallers {
  /** Long enough to include a nightly job. */
  public static final Duration WINDOW = Duration.ofHours(25);

  private final Cache<AppId, Boolean> apps;

  EnvelopeCallers(Ticker ticker) {
    this.apps =
        Caffeine.newBuilder()
            .maximumSize(AppLoads.MAX_APPS)
            .expireAfterWrite(WINDOW)
            .ticker(ticker::nanos)
            .executor(Runnable::run)
            .build();
  }

  /** Notes a call for {@code app} that used no channel. */
  public void record(AppId app) {
    apps.put(app, true);
  }

  /** Returns the apps with such a call within the window. */
  public Set<AppId> recent() {
    return Set.copyOf(apps.asMap().keySet());
  }
}
