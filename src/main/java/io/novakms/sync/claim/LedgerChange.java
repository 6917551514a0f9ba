package io.novakms.sync.claim;

import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.model.Attempt;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.claim.LedgerUpdate.Next;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Applies a {@link LedgerUpdate} exactly once, however often its operation has to start again.
 *
 * <p>Another node may complete a proposal that this node saw fail. The key's history therefore
 * names the latest write of each node. A node runs one update of a ledger at a time, so that entry
 * stays until its operation has read it, however many writes other nodes make. Thread-safe.
 *
 * @param <T> the update's result
 */
final class LedgerChange<T> implements ChangeFunction {
  private final String key;
  private final String historyName;
  private final LedgerUpdate<T> update;

  // Guarded by the lock of this object.
  private final Map<String, T> resultsByVersion = new HashMap<>();
  private Attempt<T> result;

  LedgerChange(String key, Wallet self, LedgerUpdate<T> update) {
    this.key = key;
    this.historyName = "by " + self;
    this.update = update;
  }

  /** Returns the result of the step that ended the operation, or throws the update's exception. */
  synchronized T result() {
    return result.get();
  }

  @Override
  public synchronized Step decide(Found found, long timeMs, VectorClock clock, long sentMs) {
    RecentWrites past = found.whole(timeMs);
    Optional<Effect> earlier =
        past.of(historyName).filter(effect -> resultsByVersion.containsKey(effect.version()));
    if (earlier.isPresent()) {
      result = Attempt.of(() -> resultsByVersion.get(earlier.get().version()));
      return new Propose(found.at(timeMs, clock), past, new Written(earlier.get()));
    }
    Optional<DataRecord> present = found.live(timeMs);
    Next<T> next = null;
    try {
      next = update.apply(present, timeMs);
      result = Attempt.of(next::result);
    } catch (RuntimeException e) {
      result = Attempt.failed(e);
    }
    if (next instanceof LedgerUpdate.Write<T> write) {
      DataRecord record = new DataRecord(key, write.ciphertext(), clock, timeMs, 0);
      resultsByVersion.put(record.valueVersion(), write.result());
      return propose(record, past);
    }
    if (next instanceof LedgerUpdate.Delete<T>) {
      return propose(DataRecord.tombstone(key, clock, timeMs), past);
    }
    return found.isSettled()
        ? new End(new Present(present))
        : new Propose(found.at(timeMs, clock), past, new Present(present));
  }

  private Propose propose(DataRecord record, RecentWrites past) {
    Effect effect = new Effect(record.updatedAtMs(), record.valueVersion());
    Map<String, Effect> ofOthers = new LinkedHashMap<>(past.writes());
    ofOthers.remove(historyName);
    RecentWrites history =
        new RecentWrites(past.sinceMs(), ofOthers).with(historyName, effect, effect.atMs());
    return new Propose(Optional.of(record), history, new Written(effect));
  }
}
