package io.novakms.keys.apps;

import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.AppDirectory;
import io.novakms.registry.Removal;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Looks up removed instances in the background, which reports to {@link Removals} as any look-up
 * does. That confirms what only one other member has seen, and notices when the owner has repeated
 * a removal that the chain lost.
 */
public final class RemovalUpkeep {
  /** The minimum time between two rounds, each of which costs calls to the provider. */
  private static final Duration PAUSE = Duration.ofSeconds(20);

  /** This node's provider may be behind at first, and an invented removal is never confirmed. */
  private static final int MAX_LOOKS = 3;

  private static final int MAX_PER_ROUND = 24;

  private final Removals removals;
  private final AppDirectory registry;
  private final BackgroundJob job;
  private final Ticker ticker;
  private final Map<Removal, Integer> looks = new ConcurrentHashMap<>();
  private volatile long dueAt;

  /** Creates the upkeep of {@code removals}, whose first round is due at once. */
  public RemovalUpkeep(
      Removals removals, AppDirectory registry, Scheduler scheduler, Ticker ticker) {
    this.removals = removals;
    this.registry = registry;
    this.job = new BackgroundJob("reading the removed instances", scheduler);
    this.ticker = ticker;
    this.dueAt = ticker.nanos();
  }

  /** Starts the work that is due, and waits for nothing. */
  public void tick(VerifiedSecret secret) {
    removals.tick(secret);
    if (ticker.nanos() - dueAt < 0) {
      return;
    }
    dueAt = ticker.nanos() + PAUSE.toNanos();
    List<Removal> hearsay = removals.hearsay(secret);
    looks.keySet().retainAll(Set.copyOf(hearsay));
    List<Removal> unconfirmed =
        hearsay.stream()
            .filter(removal -> looks.getOrDefault(removal, 0) < MAX_LOOKS)
            .limit(MAX_PER_ROUND)
            .toList();
    List<Wallet> wallets =
        Stream.concat(unconfirmed.stream(), removals.undone().stream().limit(MAX_PER_ROUND))
            .map(Removal::wallet)
            .distinct()
            .toList();
    if (!wallets.isEmpty()) {
      job.start(
          () -> {
            registry.findAll(wallets);
            unconfirmed.forEach(removal -> looks.merge(removal, 1, Integer::sum));
          });
    }
  }
}
