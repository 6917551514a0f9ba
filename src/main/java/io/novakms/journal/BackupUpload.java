package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.KmsException;
import java.io.IOException;

/** A backup that is read while it is uploaded. Each record is authenticated before it is used. */
final class BackupUpload {
  private static final String NAME = "the uploaded backup";

  private final FileWindow window = new FileWindow();
  private final long maxRecordBytes;
  private final BackupReading reading;
  private BackupFile file;

  /**
   * Expects the first bytes of a backup.
   *
   * @param maxRecordBytes how many bytes may wait for the end of their record
   * @param reading takes each record
   */
  BackupUpload(long maxRecordBytes, BackupReading reading) {
    this.reading = reading;
    this.maxRecordBytes = maxRecordBytes;
  }

  BackupUse use() {
    return reading.use();
  }

  /**
   * Takes the next bytes. Sending the latest chunk again changes nothing.
   *
   * @throws DamagedException if the bytes so far are not the beginning of a backup of {@code
   *     secret}, or, if {@code isLast}, not a complete one
   */
  BackupReport append(MasterSecret secret, long offset, byte[] bytes, boolean isLast)
      throws IOException {
    if (offset == window.size()) {
      window.write(offset, bytes, 0, bytes.length);
    } else if (offset + bytes.length != window.size()) {
      throw KmsException.badRequest("'offset' must be " + window.size() + ", not " + offset);
    }
    if (file == null && (isLast || window.size() >= SegmentHeader.BYTES)) {
      file = reading.open(NAME, window, secret);
      window.forgetBefore(SegmentHeader.BYTES);
    }
    if (file != null) {
      window.forgetBefore(file.readFrom(window.start(), reading::take));
      // A damaged record looks like an incomplete one until no record can be that long.
      if (isLast || window.size() - window.start() > maxRecordBytes) {
        file.requireEndAt(window.start());
      }
    }
    return reading.report();
  }
}
