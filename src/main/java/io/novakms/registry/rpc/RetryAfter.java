package io.novakms.registry.rpc;

import io.novakms.model.Ticker;
import io.novakms.registry.rpc.RpcTransport.RefusedException;
import java.time.Duration;
import java.util.Optional;

/** Remembers a provider's {@code Retry-After} for all later requests to it. Thread-safe. */
final class RetryAfter {
  /** One wrong header must not keep a node from the chain for hours. */
  private static final Duration MAX = Duration.ofMinutes(10);

  private final Ticker ticker;
  private RefusedException latest;
  private long until;

  RetryAfter(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Records a refusal, which may name a time to wait. */
  synchronized void refused(RefusedException refusal) {
    Duration wait = refusal.retryAfter().compareTo(MAX) > 0 ? MAX : refusal.retryAfter();
    long end = ticker.nanos() + wait.toNanos();
    if (!wait.isZero() && (latest == null || end - until > 0)) {
      latest = refusal;
      until = end;
    }
  }

  /** Returns the refusal again with the time that is left; empty if a request may be sent. */
  synchronized Optional<RefusedException> pending() {
    long left = until - ticker.nanos();
    return latest != null && left > 0
        ? Optional.of(latest.repeated(Duration.ofNanos(left)))
        : Optional.empty();
  }
}
