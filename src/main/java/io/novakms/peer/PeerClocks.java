package io.novakms.peer;

import io.novakms.auth.Binding;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/**
 * What the peers' clocks say, by the {@code Date} header of their answers (RFC 9110, section
 * 6.6.1). It has a resolution of one second, and only the peer's TLS authenticates it: a hint, of
 * use where many peers agree. The times in bound responses are authenticated, and kept apart. Safe
 * for use by many threads.
 */
public final class PeerClocks {
  /** Older readings are dropped, since clocks drift. */
  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  /** Authenticated readings are rarer. Clocks drift apart by seconds at most in this time. */
  private static final Duration MAX_PROVEN_AGE = Duration.ofHours(6);

  /** An answer that took longer is too inexact. */
  private static final Duration SLOW = Duration.ofSeconds(5);

  private static final long HALF_A_SECOND_MS = 500;
  private static final long NANOS_PER_MS = 1_000_000;

  private final Clock clock;
  private final Ticker ticker;
  private final ClusterClock cluster;
  private final Map<Wallet, ReportedTime> latest = new ConcurrentHashMap<>();
  private final Map<Wallet, ReportedTime> proven = new ConcurrentHashMap<>();

  /** The peer's time at a moment of the monotonic clock. */
  private record ReportedTime(long epochMs, long nanos) {}

  /**
   * No readings yet.
   *
   * @param clock this node's, which the peers' are compared with
   * @param ticker measures how long ago an answer came
   * @param cluster receives the times in authenticated responses
   */
  public PeerClocks(Clock clock, Ticker ticker, ClusterClock cluster) {
    this.clock = clock;
    this.ticker = ticker;
    this.cluster = cluster;
  }

  /**
   * Notes the time in a response that is bound to its request.
   *
   * @param asked when the request was sent, on the ticker
   */
  void noteBound(Wallet peer, JsonNode response, long asked) {
    JsonNode at = response.path(Binding.FIELD).path("at_ms");
    if (at.isIntegralNumber() && at.canConvertToLong() && at.longValue(0) > 0) {
      cluster.note(peer, at.longValue(0), asked);
      long now = ticker.nanos();
      if (now - asked <= SLOW.toNanos()) {
        proven.put(peer, new ReportedTime(at.longValue(0), asked + (now - asked) / 2));
      }
    }
  }

  /**
   * Notes the time in an answer that has just come. An answer without a readable date is ignored.
   *
   * @param date the header {@code Date}
   * @param asked when it was asked for, on the ticker
   */
  void note(Wallet peer, Optional<String> date, long asked) {
    long now = ticker.nanos();
    if (date.isEmpty() || now - asked > SLOW.toNanos()) {
      return;
    }
    try {
      Instant reported =
          ZonedDateTime.parse(date.get(), DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
      long epochMs = reported.toEpochMilli() + HALF_A_SECOND_MS;
      latest.put(peer, new ReportedTime(epochMs, asked + (now - asked) / 2));
    } catch (DateTimeParseException e) {
      // The peer's time stays as it was known.
    }
  }

  /**
   * How far this node's clock is ahead of each of {@code peers} now, as far as their time is known;
   * negative where it is behind. A step of this node's clock shows at once.
   */
  public List<Duration> offsets(PeerSet peers) {
    return offsets(latest, MAX_AGE, peers);
  }

  /** As {@link #offsets(PeerSet)}, but only from responses that the peers' keys authenticate. */
  public List<Duration> provenOffsets(PeerSet peers) {
    return offsets(proven, MAX_PROVEN_AGE, peers);
  }

  private List<Duration> offsets(Map<Wallet, ReportedTime> times, Duration maxAge, PeerSet peers) {
    long now = ticker.nanos();
    long nowMs = clock.millis();
    times.keySet().removeIf(wallet -> peers.peer(wallet).isEmpty());
    return times.values().stream()
        .filter(reported -> now - reported.nanos() <= maxAge.toNanos())
        .map(reported -> nowMs - reported.epochMs() - (now - reported.nanos()) / NANOS_PER_MS)
        .map(Duration::ofMillis)
        .toList();
  }
}
