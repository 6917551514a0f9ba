package io.novakms.journal;

import io.novakms.model.AppId;
import io.novakms.store.DataRecord;
import java.util.function.Predicate;

/** A store that holds the records of which {@code isHeld} says so. */
record HeldRecords(Predicate<DataRecord> isHeld, long journalBytes) implements CurrentRecords {
  @Override
  public void ifCurrent(AppId app, DataRecord record, Runnable copy) {
    if (isHeld.test(record)) {
      copy.run();
    }
  }
}
