package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.diagnostics.Counts;
import io.novakms.registry.rpc.ChainListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Times the HTTP requests to the chain's node. */
final class ChainMeters implements ChainListener {
  private final Meters meters;
  private final Map<Outcome, Timer> timers;
  private final Map<String, Counts<Outcome>> providers = new ConcurrentHashMap<>();

  ChainMeters(Meters meters) {
    this.meters = meters;
    this.timers =
        meters.timers(
            "chain.request.duration",
            "Duration of HTTP requests to the chain's providers, by result",
            Outcome.class);
  }

  @Override
  public void asked(String provider, Outcome outcome, Duration took) {
    timers.get(outcome).record(took);
    // There are no more providers than NODE_URL lists.
    providers.computeIfAbsent(provider, this::counts).add(outcome);
  }

  private Counts<Outcome> counts(String provider) {
    Counts<Outcome> counts = new Counts<>(List.of(Outcome.values()));
    meters.counters(
        "chain.provider.requests",
        "HTTP requests to each provider of the chain, by result",
        "result",
        counts,
        Meters::word,
        "provider",
        provider);
    return counts;
  }
}
