package io.novakms.journal;

import io.novakms.model.KmsException;
import io.novakms.store.BatchLimit;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import java.io.IOException;

/**
 * A backup that is produced while it is downloaded.
 *
 * <p>The node keeps the position itself. A frame's offset is its AES-GCM nonce, so a client that
 * could choose the offset could make the node encrypt two records under one nonce.
 */
final class BackupDownload {
  private static final BatchLimit PAGE = new BatchLimit(1_000, 1 << 18, DataRecord::chargedBytes);

  private final FileWindow window;
  private final BackupFile file;
  private final BackupSource source;
  private final BackupContent content;
  private boolean isSealed;

  /** Copies {@code feed} into {@code file}, which writes to {@code window}. */
  BackupDownload(FileWindow window, BackupFile file, ChangeFeed feed, BackupSource source) {
    this.window = window;
    this.file = file;
    this.source = source;
    this.content = new BackupContent(feed);
  }

  /** Returns up to {@code maxBytes} from {@code offset} on, and forgets everything before it. */
  byte[] read(long offset, int maxBytes) throws IOException {
    if (offset < window.start() || offset > window.size()) {
      throw KmsException.badRequest(
          "'offset' must be from " + window.start() + " to " + window.size() + ", not " + offset);
    }
    window.forgetBefore(offset);
    while (!isSealed && window.size() - offset < maxBytes) {
      if (!content.addPage(file, PAGE, source.records()::requireOpen)) {
        file.seal();
        isSealed = true;
      }
    }
    return window.first(maxBytes);
  }

  /** Returns whether the file ends at {@code offset}. */
  boolean endsAt(long offset) {
    return isSealed && offset == window.size();
  }

  BackupSource source() {
    return source;
  }

  /** Returns the number of records so far. */
  long records() {
    return content.records();
  }
}
