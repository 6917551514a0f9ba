package io.novakms.sync.claim;

import io.novakms.message.ClaimRequest;
import io.novakms.message.Predecessor;
import io.novakms.message.RecordKey;
import io.novakms.message.WriteName;
import io.novakms.message.WriteTrace;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.ReplacedRecords;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/**
 * What a member remembers of writes beside promises and proposals: which ids claimed a key, which
 * records it held, and which of them it showed to a claim. Safe for use by many threads.
 */
final class WriteTraces {
  /** The keys of an app share slots, which can only make a record look shown that was not. */
  private static final int SLOTS = 256;

  final ClaimedIds ids = new ClaimedIds();

  private final ReplacedRecords replaced;
  private final Clock clock;
  private final Ticker ticker;
  private final long startNanos;

  /** The latest time of a record that was shown to a claim. Each array is its own lock. */
  private final Map<AppId, long[]> shown = new ConcurrentHashMap<>();

  // Guarded by the lock of this object; negative until it is first needed.
  private long memorySinceMs = -1;

  WriteTraces(ReplacedRecords replaced, Clock clock, Ticker ticker) {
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

  /** Returns the record of a key for a claim, and remembers that it was shown. */
  Optional<DataRecord> show(RecordsUnderSecret stored, RecordKey recordKey) {
    long[] slots = slots(recordKey);
    int slot = slot(recordKey);
    synchronized (slots) {
      Optional<DataRecord> record = stored.record(recordKey.app(), recordKey.key());
      record.ifPresent(held -> slots[slot] = Math.max(slots[slot], held.updatedAtMs()));
      return record;
    }
  }

  /** Describes the record of a key before a delta is merged. */
  Optional<Predecessor> predecessor(RecordsUnderSecret stored, RecordKey recordKey) {
    if (stored.record(recordKey.app(), recordKey.key()).isEmpty()) {
      return Optional.empty();
    }
    return whileHidden(
        recordKey,
        shownMs ->
            stored
                .record(recordKey.app(), recordKey.key())
                .map(held -> new Predecessor(held.updatedAtMs(), held.mark(), shownMs)));
  }

  /**
   * Runs {@code action} while no claim reads the key's record.
   *
   * @param action receives the latest time of a record that may have been shown
   */
  <T> T whileHidden(RecordKey recordKey, LongFunction<T> action) {
    long beforeStartMs = startMs() - 1;
    long[] slots = slots(recordKey);
    synchronized (slots) {
      return action.apply(Math.max(slots[slot(recordKey)], beforeStartMs));
    }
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

  private long[] slots(RecordKey recordKey) {
    return shown.computeIfAbsent(recordKey.app(), none -> new long[SLOTS]);
  }

  private static int slot(RecordKey recordKey) {
    return Math.floorMod(recordKey.key().hashCode(), SLOTS);
  }
}
