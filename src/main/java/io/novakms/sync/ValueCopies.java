package io.novakms.sync;

import io.novakms.message.LargeValue.Name;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Remembers which peers probably have a large value, and which values are in flight. A wrong or
 * forgotten entry costs only a round trip or a copy. Thread-safe.
 */
final class ValueCopies {
  private static final int MAX_COPIES = 1_024;

  /** Covers a peer's request that left just before the value arrived there. */
  private static final Duration JUST_ARRIVED = Duration.ofSeconds(2);

  private final Ticker ticker;

  // Guarded by the lock of this object. The copy that was noted first comes first.
  private final SequencedMap<Copy, Flight> copies = new LinkedHashMap<>();

  private record Copy(Wallet peer, Name value) {}

  /** The last exchange that carried a copy. Its future yields the time of its end. */
  private record Flight(CompletableFuture<Long> end, boolean isOutbound) {}

  ValueCopies(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Notes that {@code peer} has shown that it has {@code value}. */
  synchronized void seenAt(Wallet peer, Name value) {
    if (!mayBeAt(peer, value)) {
      inFlight(peer, value, CompletableFuture.completedFuture(null), false);
    }
  }

  /** Notes that {@code value} travels to or from {@code peer} until {@code exchange} ends. */
  synchronized void inFlight(
      Wallet peer, Name value, CompletableFuture<?> exchange, boolean isOutbound) {
    Flight flight = new Flight(exchange.thenApply(done -> ticker.nanos()), isOutbound);
    copies.putLast(new Copy(peer, value), flight);
    if (copies.size() > MAX_COPIES) {
      copies.pollFirstEntry();
    }
  }

  /** Returns true even after a failed exchange, of which only the response may have been lost. */
  synchronized boolean mayBeAt(Wallet peer, Name value) {
    return copies.containsKey(new Copy(peer, value));
  }

  /** Returns the end of an exchange with {@code peer} that carries one of {@code values} now. */
  synchronized Optional<CompletableFuture<Long>> flight(Wallet peer, List<Name> values) {
    return values.stream()
        .map(value -> copies.get(new Copy(peer, value)))
        .filter(Objects::nonNull)
        .map(Flight::end)
        .filter(end -> !end.isDone())
        .findFirst();
  }

  /** Returns whether a request of this node brings {@code value} to {@code peer}, or just has. */
  synchronized boolean isArrivingAt(Wallet peer, Name value) {
    Flight flight = copies.get(new Copy(peer, value));
    if (flight == null || !flight.isOutbound()) {
      return false;
    }
    return flight
        .end()
        .handle((at, failure) -> failure == null && ticker.nanos() - at < JUST_ARRIVED.toNanos())
        .getNow(true);
  }
}
