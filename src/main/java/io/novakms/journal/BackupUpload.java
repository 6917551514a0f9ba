package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.store.Change;
import java.io.IOException;
import java.util.function.Predicate;

/** A backup that is read while it is uploaded. Each record is authenticated before it is used. */
final class BackupUpload {
  private static final String NAME = "the uploaded backup";

  private final FileWindow window = new FileWindow();
  private final long maxRecordBytes;
  private final boolean allowsOlder;
  private BackupFile file;
  private long records;
  private long changed;

  /**
   * Expects the first bytes of a backup.
   *
   * @param maxRecordBytes how many bytes may wait for the end of their record
   * @param allowsOlder whether the backup may belong to an older generation
   */
  BackupUpload(long maxRecordBytes, boolean allowsOlder) {
    this.allowsOlder = allowsOlder;
    this.maxRecordBytes = maxRecordBytes;
  }

  /**
   * Takes the next bytes. Sending the latest chunk again changes nothing.
   *
   * @param merge takes each record, and returns whether it changed anything
   * @throws DamagedException if the bytes so far are not the beginning of a backup of {@code
   *     secret}, or, if {@code isLast}, not a complete one
   */
  Backups.Restored append(
      MasterSecret secret, long offset, byte[] bytes, boolean isLast, Predicate<Change> merge)
      throws IOException {
    if (offset == window.size()) {
      window.write(offset, bytes, 0, bytes.length);
    } else if (offset + bytes.length != window.size()) {
      throw new KmsException(
          Kind.BAD_REQUEST, "'offset' must be " + window.size() + ", not " + offset);
    }
    if (file == null && (isLast || window.size() >= SegmentHeader.BYTES)) {
      file = BackupFile.open(NAME, window, secret, allowsOlder);
      window.forgetBefore(SegmentHeader.BYTES);
    }
    if (file != null) {
      window.forgetBefore(file.readFrom(window.start(), change -> count(merge.test(change))));
      // A damaged record looks like an incomplete one until no record can be that long.
      if (isLast || window.size() - window.start() > maxRecordBytes) {
        file.requireEndAt(window.start());
      }
    }
    return new Backups.Restored(records, changed);
  }

  private void count(boolean hasChanged) {
    changed += hasChanged ? 1 : 0;
    records++;
  }
}
