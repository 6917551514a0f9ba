package io.novakms.sync;

import io.novakms.message.RecordKey;
import io.novakms.peer.Transfers;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import tools.jackson.databind.JsonNode;

/**
 * The time for which one request waits for other members. Its time-out counts from the last moment
 * at which a value of its own was seen travelling, which adds at most {@link
 * Transfers#MAX_EXTENSION}. The transfers of other requests add nothing. Not thread-safe.
 */
public final class MemberWait {
  /** How often a waiting request must call {@link #left} to notice a long transfer. */
  public static final Duration CHECK_INTERVAL = Transfers.LONG;

  /** Maximum total time of a request that needs several waits, in time-outs. */
  public static final int MAX_TIMEOUTS = 3;

  private final SyncContext context;
  private final long begun;
  private final Set<RecordKey> keys;
  private final LongSupplier valueBytes;
  private long excusedNanos;

  /**
   * Begins the wait of a request for {@code keys}.
   *
   * @param valueBytes returns the size of the values that the request sends to the members. Bulk
   *     transfers follow each other, so that much may be queued behind any of them
   */
  public MemberWait(SyncContext context, Set<RecordKey> keys, LongSupplier valueBytes) {
    this.context = context;
    this.begun = context.ticker().nanos();
    this.keys = keys;
    this.valueBytes = valueBytes;
  }

  /** Returns how much longer to wait; zero or less if the wait is over. */
  public Duration left(Duration timeout) {
    long waited = context.ticker().nanos() - begun;
    if (valueBytes.getAsLong() > Transfers.BULK_BYTES) {
      // A transfer may have become long and ended between two checks.
      context.transport().sinceLongTransfer().ifPresent(since -> excuse(waited - since.toNanos()));
    } else if (context.transport().longTransfers().stream().anyMatch(this::namesOwnKey)) {
      excuse(waited);
    }
    return timeout.plusNanos(excusedNanos - waited);
  }

  private void excuse(long nanos) {
    excusedNanos = Math.max(excusedNanos, Math.min(nanos, Transfers.MAX_EXTENSION.toNanos()));
  }

  private boolean namesOwnKey(JsonNode request) {
    return RecordKey.namedBy(request).anyMatch(keys::contains);
  }
}
