package io.novakms.store;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;

/**
 * A stored record and its position in the indexes. A change makes a new entry, so that a reader of
 * an entry sees one state.
 */
final class Entry {
  /** The sequence number of an entry that is not in the change feed. */
  static final long NOT_FED = 0;

  /** The digest number of an entry that is in no digest. */
  static final byte NOT_DIGESTED = 0;

  /** The place of an entry that is in no heap. */
  static final int NOT_IN_HEAP = -1;

  final AppId app;
  final DataRecord record;

  /** The peer that sent exactly this record; null where the record arose here. */
  final Wallet origin;

  /** What the record counts against the quotas; kept, since long keys are slow to measure. */
  final int chargedBytes;

  /**
   * The moment that its heap sorts it by: of a value, when its validity ends; of a tombstone, when
   * it was made.
   */
  final long deadlineMs;

  /** Written once, by the feed, before the entry can be seen by others. */
  long sequence = NOT_FED;

  /** The number of the last {@link StoreDigest} that it was added to. */
  byte digestNumber = NOT_DIGESTED;

  /** Its hash in that digest. */
  long digest;

  /**
   * The bucket of its key, where it is in the digest. All three guarded by the namespace's lock.
   */
  int bucket;

  /** Guarded by the namespace's lock. */
  int heapIndex = NOT_IN_HEAP;

  /**
   * Whether the log gave back just this record when it was last read; guarded by the namespace's
   * lock.
   */
  boolean isReplayed;

  /**
   * Whether the record's retention was over when the journal gave it back. It is about to be
   * forgotten, and does not count for its app. Set before the entry is indexed.
   */
  boolean isOverdue;

  /** Whether this process made the record without a claim. Guarded by the namespace's lock. */
  boolean isOwnPlainWrite;

  Entry(AppId app, DataRecord record, Wallet origin, long deadlineMs) {
    this.app = app;
    this.record = record;
    this.origin = origin;
    this.chargedBytes = record.chargedBytes();
    this.deadlineMs = deadlineMs;
  }

  /** Returns the entry with the earlier deadline. Either may be null, and then counts as later. */
  static Entry earlier(Entry one, Entry other) {
    return other == null || one != null && one.deadlineMs <= other.deadlineMs ? one : other;
  }

  /** Whether it is not in the change feed. */
  boolean isNotFed() {
    return sequence == NOT_FED;
  }
}
