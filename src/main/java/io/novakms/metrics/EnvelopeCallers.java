package io.novakms.metrics;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers the apps whose instances or admins have called this process without a channel within
 * {@link #WINDOW}. A recording of such a call reveals its content once P-384 is broken.
 *
 * <p>At most {@value AppLoads#MAX_APPS} apps and {@value #MAX_WALLETS} wallets are remembered.
 * Thread-safe.
 */
public final class EnvelopeCallers {
  /** Long enough to include a nightly job. */
  public static final Duration WINDOW = Duration.ofHours(25);

  private static final int MAX_WALLETS = 1_000;

  private final Cache<AppId, Boolean> apps;

  /** Separate from the apps, so that one app with many instances can't hide another app. */
  private final Cache<Caller, Boolean> wallets;

  private record Caller(AppId app, Wallet wallet) {}

  EnvelopeCallers(Ticker ticker) {
    this.apps = Caches.expiring(AppLoads.MAX_APPS, WINDOW, ticker);
    this.wallets = Caches.expiring(MAX_WALLETS, WINDOW, ticker);
  }

  /** Notes a call of {@code wallet} for {@code app} that used no channel. */
  public void record(AppId app, Wallet wallet) {
    apps.put(app, true);
    wallets.put(new Caller(app, wallet), true);
  }

  /** Returns the apps with such a call within the window. */
  public Set<AppId> recent() {
    return Set.copyOf(apps.asMap().keySet());
  }

  /** Returns the same apps, each with those of its callers that are remembered. */
  public Map<AppId, List<Wallet>> recentWallets() {
    Map<AppId, List<Wallet>> byApp =
        wallets.asMap().keySet().stream()
            .collect(groupingBy(Caller::app, mapping(Caller::wallet, toList())));
    return recent().stream().collect(toMap(app -> app, app -> byApp.getOrDefault(app, List.of())));
  }
}
