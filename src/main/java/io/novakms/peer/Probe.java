package io.novakms.peer;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How a peer's {@code GET /status} last went: the {@code connection} fields of {@code /nodes}
 * (protocol, section 6).
 *
 * @param httpCode the status of its HTTP answer; empty where none came
 * @param took from the start of the request to its end, good or bad
 * @param checkedAt when it ended, by this node's clock
 * @param status what it reported; empty where that was nothing of use
 * @param failure what was wrong; empty where nothing was
 */
public record Probe(
    OptionalInt httpCode,
    Duration took,
    Instant checkedAt,
    Optional<PeerStatus> status,
    Optional<Failure> failure) {

  /** The {@link PeerException} of a probe, without its stack trace. */
  public record Failure(PeerException.Fault fault, String why) {}

  /** {@code status_endpoint_reachable}: whether any HTTP answer came. */
  public boolean reachable() {
    return httpCode.isPresent();
  }

  /**
   * Returns the round-trip time to the peer; empty if it gave no status. Unlike {@link #took}, it
   * excludes the set-up of a connection. {@link PeerHealthMonitor} reports the shortest of its
   * latest probes.
   */
  public Optional<Duration> roundTrip() {
    return status.flatMap(PeerStatus::roundTrip);
  }

  Probe withoutStatus() {
    Optional<Failure> why =
        Optional.of(new Failure(PeerException.Fault.UNTRUSTED, "it does not count yet"));
    return status.isEmpty() ? this : new Probe(httpCode, took, checkedAt, Optional.empty(), why);
  }

  Probe withRoundTrip(Duration time) {
    return new Probe(httpCode, took, checkedAt, status.map(s -> s.withRoundTrip(time)), failure);
  }
}
