package io.novakms.peer;

import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The rule for how long an exchange with a peer may take. Its time limit is meant for a short
 * message. Beyond {@link #BULK_BYTES}, every byte that moves earns time at the minimum rate, up to
 * {@link #MAX_EXTENSION}. A transfer that makes progress is thus not abandoned, and a peer that
 * stalls or trickles can't hold this node. Thread-safe.
 */
public final class Transfers {
  /** The size from which a message or a value needs noticeable time on a slow link. */
  public static final int BULK_BYTES = 32 * 1024;

  /** The total bound. A request's proof expires after two minutes by default. */
  public static final Duration MAX_EXTENSION = Duration.ofSeconds(100);

  /** The age from which a bulk transfer is long. On a fast link, none reaches it. */
  public static final Duration LONG = Duration.ofMillis(500);

  /** Lets about fifteen transfers share a link of 2 Mbit/s. */
  private static final int MIN_BYTES_PER_SECOND = 16 * 1024;

  private final Ticker ticker;

  // Guarded by the lock of this object.
  private final Set<Transfer> bulk = new HashSet<>();
  private Optional<Long> lastLongEnd = Optional.empty();

  Transfers(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns the time that moving {@code bytes} adds to a time limit. */
  public static Duration extension(long bytes) {
    long max = MAX_EXTENSION.toSeconds() * MIN_BYTES_PER_SECOND;
    long earning = Math.clamp(bytes - BULK_BYTES, 0, max);
    return Duration.ofMillis(1000 * earning / MIN_BYTES_PER_SECOND);
  }

  /** Begins a transfer, which the caller must {@linkplain Transfer#end end}. */
  Transfer begin() {
    return new Transfer();
  }

  /** See {@link PeerTransport#longTransfers}. */
  synchronized List<JsonNode> longRequests() {
    return bulk.stream().filter(Transfer::isLong).map(transfer -> transfer.request).toList();
  }

  /** See {@link PeerTransport#sinceLongTransfer}. */
  synchronized Optional<Duration> sinceLong() {
    return bulk.stream().anyMatch(Transfer::isLong)
        ? Optional.of(Duration.ZERO)
        : lastLongEnd.map(end -> Duration.ofNanos(ticker.nanos() - end));
  }

  /** The progress of one exchange, in both directions. */
  final class Transfer {
    private final long begun = ticker.nanos();
    private final AtomicLong bytes = new AtomicLong();
    private volatile JsonNode request = MissingNode.getInstance();
    private boolean hasEnded;

    void sends(JsonNode body) {
      request = body;
    }

    void moved(long more) {
      if (bytes.addAndGet(more) > BULK_BYTES) {
        synchronized (Transfers.this) {
          if (!hasEnded) {
            bulk.add(this);
          }
        }
      }
    }

    /** Returns the time that the transfer has earned so far. */
    Duration earned() {
      return extension(bytes.get());
    }

    void end(boolean hasSucceeded) {
      synchronized (Transfers.this) {
        hasEnded = true;
        if (bulk.remove(this) && hasSucceeded && isLong()) {
          lastLongEnd = Optional.of(ticker.nanos());
        }
      }
    }

    private boolean isLong() {
      return ticker.nanos() - begun >= LONG.toNanos();
    }
  }
}
