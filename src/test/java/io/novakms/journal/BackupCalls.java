package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.store.DataStore;
import java.util.Optional;

/** Arguments and results of backups, for the tests of a single store. */
final class BackupCalls {
  static final BackupUse MERGE = new BackupUse(true, false);

  private BackupCalls() {}

  /** The totals of a {@link BackupReport}. */
  record Restored(long records, long changed) {
    static Restored of(BackupReport report) {
      return new Restored(report.records(), report.changed());
    }
  }

  /** Returns {@code store} as the source of a complete backup. */
  static BackupSource complete(DataStore store, MasterSecret secret) {
    return new BackupSource(
        secret, store.under(secret.hash()), store.clock().instant(), Optional.empty());
  }
}
