package io.novakms.journal;

import io.novakms.model.SecretHash;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * What a backup's file shows without the master secret. None of it is authenticated until a node
 * opens the file.
 *
 * @param secret the hash of the master secret that seals it
 * @param label its time, and whether it is complete
 */
public record SavedBackup(SecretHash secret, BackupLabel label) {
  /** Reads a file's header. Returns empty unless it is a backup of release 1.4.0 or later. */
  public static Optional<SavedBackup> read(InputStream file) throws IOException {
    return SegmentHeader.decode(file.readNBytes(SegmentHeader.BYTES))
        .filter(header -> header.purpose() == SegmentHeader.Purpose.BACKUP)
        .flatMap(
            header ->
                BackupLabel.of(header)
                    .map(label -> new SavedBackup(header.identity().secret(), label)));
  }

  /** Returns whether a backup of this length consists of only its header and its seal. */
  public static boolean isEmpty(long bytes) {
    return bytes == SegmentHeader.BYTES + Frame.MARK_BYTES;
  }
}
