package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.diagnostics.Counts;
import io.novakms.registry.rpc.ChainListener;
import java.time.Duration;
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
    String help = "HTTP requests to each provider of the chain, by result";
    return meters.counts(
        "chain.provider.requests", help, "result", Outcome.values(), "provider", provider);
  }
}
