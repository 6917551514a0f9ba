package io.novakms.keys.apps;

import io.novakms.keys.KeyRecords;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.registry.AppOwners;
import io.novakms.registry.BackgroundJob;
import io.novakms.registry.Enrollment;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.AppStorage;
import io.novakms.store.DataStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the registry for {@link AppIds} in the background. It records the apps that have data but
 * do not call, and notices when a refused app is revoked or the former one is back.
 */
public final class AppIdUpkeep {
  /** The minimum time between two rounds, each of which costs calls to the provider. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private static final int MAX_IDLE_APPS_PER_ROUND = 20;

  private final AppIds ids;
  private final KeyRecords records;
  private final AppOwners registry;
  private final DataStore store;
  private final BackgroundJob job;
  private final Ticker ticker;

  /** The apps with data that were not active. They are recorded if they ever call. */
  private final Set<AppId> inactive = ConcurrentHashMap.newKeySet();

  private volatile long dueAt;

  /** Creates the upkeep of {@code ids}, whose first round is due at once. */
  public AppIdUpkeep(
      AppIds ids,
      KeyRecords records,
      AppOwners registry,
      DataStore store,
      Scheduler scheduler,
      Ticker ticker) {
    this.ids = ids;
    this.records = records;
    this.registry = registry;
    this.store = store;
    this.job = new BackgroundJob("reading the apps", scheduler::start);
    this.ticker = ticker;
    this.dueAt = ticker.nanos();
  }

  /** Starts the work that is due, and waits for nothing. */
  public void tick(VerifiedSecret secret) {
    if (!records.isStarted(secret)) {
      return;
    }
    ids.tick(secret);
    if (ticker.nanos() - dueAt < 0) {
      return;
    }
    dueAt = ticker.nanos() + PAUSE.toNanos();
    List<AppId> refused = ids.refused();
    List<AppId> idle = unrecorded(secret);
    if (!refused.isEmpty() || !idle.isEmpty()) {
      job.start(() -> read(secret, refused, idle));
    }
  }

  private List<AppId> unrecorded(VerifiedSecret secret) {
    return store.under(secret.hash()).storage().stream()
        .map(AppStorage::app)
        .filter(app -> !app.equals(AppId.CLUSTER) && !inactive.contains(app))
        .filter(app -> ids.known(secret, app).isEmpty())
        .limit(MAX_IDLE_APPS_PER_ROUND)
        .toList();
  }

  private void read(VerifiedSecret secret, List<AppId> refused, List<AppId> idle) {
    refused.forEach(app -> ids.reconsider(app, ifActive(app)));
    for (AppId app : idle) {
      ifActive(app)
          .ifPresentOrElse(present -> ids.admit(secret, app, present), () -> inactive.add(app));
    }
  }

  private Optional<Enrollment> ifActive(AppId app) {
    try {
      return Optional.of(registry.readEnrollment(app));
    } catch (KmsException e) {
      if (e.kind() == Kind.FORBIDDEN) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
