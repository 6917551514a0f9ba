package io.novakms.sync;

import io.novakms.peer.Transfers;
import io.novakms.store.BatchLimit;
import java.time.Duration;

/**
 * The size of the next push or page for one peer. It shrinks after a time-out, so that some
 * progress is kept on any link, and grows again while messages arrive quickly. Thread-safe.
 */
public final class TransferSize {
  private static final int SHRINK_FACTOR = 4;
  private static final Duration QUICK = Duration.ofSeconds(2);

  private final long maxBytes;
  private long bytes;

  /** Starts with the largest size that {@code MAX_SYNC_PAYLOAD_BYTES} allows. */
  public TransferSize(long maxPayloadBytes) {
    this.maxBytes = Payload.batchBytes(maxPayloadBytes);
    this.bytes = maxBytes;
  }

  /** Returns the limit of the next message. A single record may exceed its weight. */
  public synchronized BatchLimit limit(int records) {
    return new BatchLimit(records, bytes, Payload::maxBytes);
  }

  /** Notes that a message timed out. */
  public synchronized void timedOut() {
    bytes = Math.min(maxBytes, Math.max(Transfers.BULK_BYTES, bytes / SHRINK_FACTOR));
  }

  /** Notes that a message was answered after {@code took}. */
  public synchronized void delivered(Duration took) {
    if (took.compareTo(QUICK) < 0) {
      bytes = Math.min(maxBytes, 2 * bytes);
    }
  }
}
