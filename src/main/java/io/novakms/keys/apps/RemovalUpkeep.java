package io.novakms.keys.apps;

import io.novakms.model.AppId;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.AppDirectory;
import io.novakms.registry.BackgroundJob;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Looks up removed instances in the background, which reports to {@link Removals} as any look-up
 * does. That confirms what only one other member has seen. After a start, and after the chain went
 * back, it also finds the removals that the chain has lost, and those that the owner has repeated.
 */
public final class RemovalUpkeep {
  /** The minimum time between two rounds, each of which costs calls to the provider. */
  private static final Duration PAUSE = Duration.ofSeconds(20);

  /** This node's provider may be behind at first, and an invented removal is never confirmed. */
  private static final int MAX_LOOKS = 3;

  private static final int MAX_PER_ROUND = 24;

  /** A note that has only moved to a later block is stored at every third round. */
  private static final int ROUNDS_PER_MOVE = 3;

  private final Removals removals;
  private final AppDirectory registry;
  private final BackgroundJob job;
  private final Ticker ticker;
  private final LongSupplier setbacks;
  private final Map<Topic, Integer> looks = new ConcurrentHashMap<>();
  private final AtomicLong rounds = new AtomicLong();
  private volatile long dueAt;

  /** What a look-up was for. Each setback of the chain makes all topics new. */
  private record Topic(AppId app, String subject, long setbacks) {
    Topic(SeenRemoval entry, long setbacks) {
      this(entry.removal().app(), entry.removal().subject(), setbacks);
    }
  }

  /**
   * Creates the upkeep of {@code removals}, whose first round is due at once.
   *
   * @param setbacks returns how often the chain has gone back
   */
  public RemovalUpkeep(
      Removals removals,
      AppDirectory registry,
      LongSupplier setbacks,
      Scheduler scheduler,
      Ticker ticker) {
    this.setbacks = setbacks;
    this.removals = removals;
    this.registry = registry;
    this.job = new BackgroundJob("reading the removed instances", scheduler::start);
    this.ticker = ticker;
    this.dueAt = ticker.nanos();
  }

  /** Starts the work that is due, and waits for nothing. */
  public void tick(VerifiedSecret secret) {
    boolean isDue = ticker.nanos() - dueAt >= 0;
    removals.tick(secret, isDue && rounds.incrementAndGet() % ROUNDS_PER_MOVE == 0);
    if (isDue) {
      dueAt = ticker.nanos() + PAUSE.toNanos();
      lookUp(removals.all(secret), setbacks.getAsLong());
    }
  }

  private void lookUp(List<SeenRemoval> entries, long era) {
    looks
        .keySet()
        .retainAll(entries.stream().map(it -> new Topic(it, era)).collect(Collectors.toSet()));
    List<SeenRemoval> open =
        entries.stream()
            .filter(
                it ->
                    looks.getOrDefault(new Topic(it, era), 0)
                        < (removals.isHearsay(it) ? MAX_LOOKS : 1))
            .sorted(Comparator.comparing(removals::isHearsay).reversed())
            .limit(MAX_PER_ROUND)
            .toList();
    List<Wallet> wallets =
        Stream.concat(
                open.stream().map(it -> it.removal().wallet()),
                removals.refused().stream().limit(MAX_PER_ROUND))
            .distinct()
            .toList();
    if (!wallets.isEmpty()) {
      job.start(
          () -> {
            registry.findAll(wallets);
            open.forEach(it -> looks.merge(new Topic(it, era), 1, Integer::sum));
          });
    }
  }
}
