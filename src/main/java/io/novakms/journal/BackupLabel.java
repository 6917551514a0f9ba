package io.novakms.journal;

import java.time.Instant;
import java.util.Optional;

/**
 * What a backup says about itself. It is kept in two fields of the header that only segments used
 * before, so earlier releases read such a backup, and their own backups have no label.
 *
 * @param begunAt when the backup began
 * @param isComplete whether it holds every write that was acknowledged before that time
 */
public record BackupLabel(Instant begunAt, boolean isComplete) {
  private static final long COMPLETE = 1;
  private static final long INCOMPLETE = 2;

  /** Returns the label in the header of a backup, if it has one. */
  static Optional<BackupLabel> of(SegmentHeader header) {
    return header.number() == 0
        ? Optional.empty()
        : Optional.of(
            new BackupLabel(Instant.ofEpochMilli(header.bytes()), header.number() == COMPLETE));
  }

  /** Returns the header of a backup with this label. */
  SegmentHeader header(JournalIdentity identity, byte[] salt) {
    long number = isComplete ? COMPLETE : INCOMPLETE;
    long millis = Math.max(0, begunAt.toEpochMilli());
    return new SegmentHeader(
        SegmentHeader.Purpose.BACKUP, number, millis, identity, salt, SegmentHeader.FIRST_FORMAT);
  }
}
