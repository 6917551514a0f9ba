package io.novakms.sync.claim;

import io.novakms.message.ClaimRequest;
import io.novakms.message.KeyIds;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordKey;
import io.novakms.message.WriteName;
import io.novakms.message.WriteTrace;
import io.novakms.model.Ticker;
import io.novakms.store.DataRecord;
import io.novakms.store.ReplacedRecords;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * What a member remembers of writes beside promises and proposals: which ids claimed a key, and
 * which records it held. Safe for use by many threads.
 */
final class WriteTraces {
  final ClaimedIds ids;

  private final ReplacedRecords replaced;
  private final Clock clock;
  private final Ticker ticker;
  private final long startNanos;

  // Guarded by the lock of this object; negative until it is first needed.
  private long memorySinceMs = -1;

  WriteTraces(ReplacedRecords replaced, Clock clock, Ticker ticker, ClaimWriter writer) {
    this.ids = new ClaimedIds(writer);
    this.replaced = replaced;
    this.clock = clock;
    this.ticker = ticker;
    this.startNanos = ticker.nanos();
  }

  /** Returns when this process started, by today's clock, which may have been corrected since. */
  long startMs() {
    return clock.millis() - Duration.ofNanos(ticker.nanos() - startNanos).toMillis();
  }

  /** Returns the time since which the members have kept their claims without a break. */
  synchronized long memorySinceMs() {
    if (memorySinceMs < 0) {
      memorySinceMs = startMs();
    }
    return memorySinceMs;
  }

  /** Notes that this member has taken over claims that were kept since {@code sinceMs}. */
  synchronized void inherit(long sinceMs) {
    memorySinceMs = Math.max(0, Math.min(memorySinceMs(), sinceMs));
  }

  /** Takes back ids from the journal. Those that have expired would displace others. */
  void restore(RecordKey recordKey, KeyIds journaled) {
    ids.restore(recordKey, journaled, clock.millis() - RecentWrites.KEPT.toMillis());
  }

  /**
   * Returns what is known of the write that a granted claim names, and records the claim.
   *
   * @param record the record that the claim is shown
   */
  WriteTrace trace(ClaimRequest request, Optional<DataRecord> record) {
    RecordKey recordKey = request.recordKey();
    WriteName name = request.write();
    long claimedMs = WriteTrace.NEVER;
    if (name.id() != 0) {
      claimedMs = ids.firstClaimMs(recordKey, name.id());
      request.ballot().ifPresent(ballot -> ids.add(recordKey, name.id(), ballot.timeMs()));
    }
    long earlierMark =
        name.earlierMarks().stream()
            .filter(mark -> heldMs(mark, record) > 0)
            .findFirst()
            .orElse(0L);
    long heldMs = Math.max(heldMs(name.mark(), record), heldMs(earlierMark, record));
    return new WriteTrace(
        claimedMs,
        ids.sinceMs(recordKey),
        memorySinceMs(),
        heldMs,
        heldMs > 0,
        Math.max(replaced.sinceMs(), startMs()),
        earlierMark);
  }

  private long heldMs(long mark, Optional<DataRecord> record) {
    if (mark == 0) {
      return 0;
    }
    return record
        .filter(held -> held.mark() == mark)
        .map(DataRecord::updatedAtMs)
        .orElseGet(() -> replaced.timeOf(mark).orElse(0));
  }
}
