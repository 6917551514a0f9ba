package io.novakms.wiring;

import io.novakms.node.Heartbeat;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets the parts of a node ask for a tick. The tick depends on those parts, so they can't depend on
 * it. A request before the heartbeat exists needs no action, because the first tick is due at once.
 */
final class TickRequests {
  private volatile Optional<Heartbeat> heartbeat = Optional.empty();

  void sendTo(Heartbeat built) {
    heartbeat = Optional.of(built);
  }

  /** Starts a tick unless one is running, and does not wait for it. */
  void tickNow() {
    heartbeat.ifPresent(Heartbeat::tickNow);
  }

  /** Makes the next tick due after {@code pause} at the latest. */
  void tickWithin(Duration pause) {
    heartbeat.ifPresent(built -> built.tickWithin(pause));
  }
}
