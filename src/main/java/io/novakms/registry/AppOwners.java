package io.novakms.registry;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Permits;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells who owns an active app. Anyone with a wallet can make a node ask, so answers are cached and
 * only a few readings run at once. Safe for use by many threads.
 */
public final class AppOwners {
  private static final int MAX_CACHED = 10_000;
  private static final int MAX_READINGS = 2;
  private static final Duration MAX_WAIT_FOR_TURN = Duration.ofSeconds(1);
  private static final Duration REFUSAL_TTL = Duration.ofSeconds(2);

  private final Source source;
  private final Duration ttl;
  private final Ticker ticker;
  private final Permits readings;
  private final Cache<AppId, Reading> cache;

  /** The boundary to {@code NovaAppRegistry}. */
  @FunctionalInterface
  public interface Source {
    /**
     * Returns {@code app}, or nothing if there is no such app or it is not ACTIVE.
     *
     * @throws KmsException UNAVAILABLE if the registry does not say
     */
    Optional<ActiveApp> ownerIfActive(AppId app);
  }

  /** What the registry says about an active app. */
  public record ActiveApp(Wallet owner, Enrollment enrollment) {}

  private record Reading(Optional<ActiveApp> app, long validUntil) {}

  /** Asks {@code source}, and uses an owner for {@code ttl} from the start of its reading. */
  public AppOwners(Source source, Duration ttl, Ticker ticker, Scheduler scheduler) {
    this.source = source;
    this.ttl = ttl;
    this.ticker = ticker;
    this.readings = new Permits(MAX_READINGS, scheduler);
    this.cache = Caches.bounded(MAX_CACHED);
  }

  /** Returns the enrollment of {@code app} from a new reading, and fails as {@link #of} does. */
  public Enrollment readEnrollment(AppId app) {
    cache.invalidate(app);
    return of(app).enrollment();
  }

  /**
   * Returns the owner and the enrollment of {@code app}. Decide on one result, because the next one
   * may describe another app that has got the id.
   *
   * @throws KmsException FORBIDDEN if the app is not registered and ACTIVE; UNAVAILABLE if that is
   *     unknown
   */
  public ActiveApp of(AppId app) {
    Reading reading = cache.getIfPresent(app);
    if (reading == null || ticker.nanos() - reading.validUntil() >= 0) {
      reading = read(app);
      cache.put(app, reading);
    }
    if (reading.app().isEmpty()) {
      throw KmsException.forbidden("the registry has no active app with the id " + app);
    }
    return reading.app().get();
  }

  private Reading read(AppId app) {
    if (!readings.tryAcquire(MAX_WAIT_FOR_TURN)) {
      throw KmsException.unavailable("too many apps are being looked up. Try again");
    }
    try {
      long start = ticker.nanos();
      Optional<ActiveApp> found = source.ownerIfActive(app);
      return new Reading(found, start + (found.isPresent() ? ttl : REFUSAL_TTL).toNanos());
    } finally {
      readings.release();
    }
  }
}
