package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Clients that retry at another node while their first attempt is delayed, in a cluster with one
 * wrong clock and cut links. Each key has an episode of its own. The seed decides everything.
 */
final class RetryRun {
  private static final List<Integer> CLOCK_ERRORS_MS =
      List.of(0, -20_000, -2_000, -240, -240, 240, 240, 5_000, 20_000);

  private final long seed;
  private final Chance chance;
  private long outcomes;
  private boolean sendsBatches;

  RetryRun(long seed) {
    this.seed = seed;
    this.chance = new Chance(seed).of("retries");
  }

  /** Sends the writes in batches. */
  RetryRun inBatches() {
    sendsBatches = true;
    return this;
  }

  /** Returns the first violation in the episodes of {@code keys} keys. */
  Optional<String> run(int keys) {
    boolean hasJournal = chance.once(0.3);
    Map<String, String> settings = new HashMap<>(Map.of("RATE_LIMIT_PER_MINUTE", "100000"));
    if (!hasJournal) {
      settings.putAll(NO_JOURNAL);
    }
    QuietNodes nodes = new QuietNodes(seed, chance.oneOf(List.of(3, 3, 3, 4, 5)), settings);
    if (seed % 2 == 0) {
      // These nodes journal no claims, so a restart of all of them loses every history.
      nodes.machines().forEach(node -> node.equipWith(tee -> tee.stating(2)));
    }
    try (DataCalls calls = new DataCalls(nodes)) {
      if (sendsBatches) {
        calls.sendBatches();
      }
      Optional<String> violation = Optional.empty();
      for (int i = 0; i < keys && violation.isEmpty(); i++) {
        Chance own = chance.of("key " + i);
        disturb(calls, own);
        violation =
            own.once(0.2)
                ? new LockEpisode(calls, own, "lock-" + i).play()
                : register(calls, own, "key-" + i, hasJournal);
        heal(calls);
      }
      return violation;
    }
  }

  /** Returns how many calls on registers got an outcome. */
  long outcomes() {
    return outcomes;
  }

  private Optional<String> register(DataCalls calls, Chance own, String key, boolean hasJournal) {
    RegisterEpisode episode = new RegisterEpisode(calls, own, key);
    episode.play();
    calls.nodes.network().mendAll();
    if (own.once(0.06)) {
      episode.crowd();
    } else if (hasJournal && own.once(0.25)) {
      heal(calls);
      calls.restartAll();
    }
    Optional<String> violation = episode.repeat();
    if (own.once(0.2)) {
      episode.reuseId();
    }
    violation = violation.or(episode::check);
    outcomes += episode.outcomes();
    return violation;
  }

  private static void disturb(DataCalls calls, Chance own) {
    int size = calls.nodes.machines().size();
    int wrong = own.below(size);
    calls.node(wrong).clock().setOffset(Duration.ofMillis(own.oneOf(CLOCK_ERRORS_MS)));
    if (own.once(0.6)) {
      calls.separate(wrong, (wrong + 1 + own.below(size - 1)) % size);
    }
  }

  /** Ends the faults, and lets all nodes hear the corrected clock before another goes wrong. */
  private static void heal(DataCalls calls) {
    calls.nodes.network().mendAll();
    calls.nodes.machines().forEach(machine -> machine.clock().setOffset(Duration.ZERO));
    calls.nodes.pass(Duration.ofSeconds(12));
    for (int node = 0; node < calls.nodes.machines().size(); node++) {
      // A write reaches every member, whereas a read asks only a majority.
      calls.send(node, DataCalls.value("unused", ""));
    }
  }
}
