package io.novakms.registry.rpc;

import io.novakms.model.Ticker;
import java.time.Duration;

/**
 * How many calls a provider takes in one batch: as configured, or fewer where it has shown that it
 * takes fewer. What it showed is forgotten after a while. Safe for use by many threads.
 */
final class ProviderBatchLimit {
  /** How long what a provider showed counts. */
  static final Duration MEMORY = Duration.ofMinutes(10);

  private final int configured;
  private final Ticker ticker;
  private int observed;
  private long shownAt;

  ProviderBatchLimit(int configured, Ticker ticker) {
    this.configured = configured;
    this.ticker = ticker;
    this.observed = configured;
  }

  synchronized int calls() {
    if (observed < configured && ticker.nanos() - shownAt >= MEMORY.toNanos()) {
      observed = configured;
    }
    return observed;
  }

  /** The provider took {@code calls}, after it had refused more. */
  synchronized void took(int calls) {
    if (calls < calls()) {
      observed = calls;
      shownAt = ticker.nanos();
    }
  }
}
