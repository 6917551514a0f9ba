package io.novakms.sync;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.message.RecordKey;
import io.novakms.peer.Transfers;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The time for which one request waits for other members. Its time-out counts from the last moment
 * at which a value of its own was seen travelling, which adds at most {@link
 * Transfers#MAX_EXTENSION}. The transfers of other requests add nothing. Not thread-safe.
 */
public final class MemberWait {
  /** How often a waiting request must call {@link #left} to notice a long transfer. */
  public static final Duration CHECK_INTERVAL = Transfers.LONG;

  private final SyncContext context;
  private final long begun;
  private final Set<RecordKey> keys;
  private final BooleanSupplier sendsLargeValue;
  private long excusedNanos;

  /**
   * Begins the wait of a request for {@code keys}.
   *
   * @param sendsLargeValue whether the request has a large value for the members. Such values
   *     travel one after another, so it may be queued behind any long transfer
   */
  public MemberWait(SyncContext context, Set<RecordKey> keys, BooleanSupplier sendsLargeValue) {
    this.context = context;
    this.begun = context.ticker().nanos();
    this.keys = keys;
    this.sendsLargeValue = sendsLargeValue;
  }

  /** Returns how much longer to wait; zero or less if the wait is over. */
  public Duration left(Duration timeout) {
    long waited = context.ticker().nanos() - begun;
    if (context.transport().longTransfers().stream().anyMatch(this::delaysOwnValue)) {
      excusedNanos = Math.min(waited, Transfers.MAX_EXTENSION.toNanos());
    }
    return timeout.plusNanos(excusedNanos - waited);
  }

  private boolean delaysOwnValue(JsonNode request) {
    return sendsLargeValue.getAsBoolean() || RecordKey.namedBy(request).anyMatch(keys::contains);
  }
}
