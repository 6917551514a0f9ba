package io.novakms.journal;

import io.novakms.store.BatchLimit;
import io.novakms.store.Change;
import io.novakms.store.ChangeBatch;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import java.io.IOException;
import java.util.function.Predicate;

/**
 * Chooses the records of a backup, and copies them page by page. The backup of a cluster that has
 * lost its data must be empty, so that it displaces none with values. Records that nodes write by
 * themselves are therefore included only together with a value, a deletion, a ledger or a lock.
 */
final class BackupContent {
  static final BatchLimit PAGE = new BatchLimit(1_000, 1 << 22, DataRecord::chargedBytes);

  private final ChangeFeed feed;
  private final Predicate<Change> isIncluded;
  private long position = ChangeFeed.START;
  private long records;

  /** Begins a backup of {@code feed}. */
  BackupContent(ChangeFeed feed) {
    this.feed = feed;
    this.isIncluded = hasStored(feed) ? change -> !isAboutMembers(change) : BackupContent::isStored;
  }

  /**
   * Adds the next records to {@code file}, and returns whether there are more. The feed has each
   * record once, so reading all of it is a snapshot. It is read to its current end, because a
   * record that changes moves there.
   *
   * @param requireValid throws if the page that was just read must not be used
   */
  boolean addPage(BackupFile file, BatchLimit page, Runnable requireValid) throws IOException {
    ChangeBatch batch = feed.after(position, page);
    requireValid.run();
    for (Change change : batch.changes()) {
      if (isIncluded.test(change)) {
        file.add(change);
        records++;
      }
    }
    position = batch.position();
    return batch.more();
  }

  /** Returns the number of records so far. */
  long records() {
    return records;
  }

  private static boolean hasStored(ChangeFeed feed) {
    ChangeBatch batch;
    long position = ChangeFeed.START;
    do {
      batch = feed.after(position, PAGE);
      if (batch.changes().stream().anyMatch(BackupContent::isStored)) {
        return true;
      }
      position = batch.position();
    } while (batch.more());
    return false;
  }

  private static boolean isStored(Change change) {
    return !KeyRecordName.isAutomatic(change.app(), change.record().key());
  }

  private static boolean isAboutMembers(Change change) {
    return LedgerKeys.isNamespace(change.app())
        && KeyRecordName.parse(change.record().key())
            .filter(KeyRecordName::isAboutMembers)
            .isPresent();
  }
}
