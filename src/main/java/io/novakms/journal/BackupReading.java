package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskFile;
import io.novakms.journal.BackupReport.AppTotals;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.Merge;
import io.novakms.store.MergeOutcome;
import io.novakms.store.RecordsUnderSecret;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Merges or compares the records of one backup, and counts the results. Not thread-safe. */
final class BackupReading {
  private final DataStore store;
  private final SecretHash secret;
  private final Wallet self;
  private final BackupUse use;
  private final Map<AppId, AppTotals> apps = new TreeMap<>(Comparator.comparing(AppId::value));
  private final Map<String, DataRecord> selected = new TreeMap<>();
  private Optional<BackupLabel> label = Optional.empty();
  private long selectedBytes;
  private long newestMs = -1;

  BackupReading(DataStore store, SecretHash secret, Wallet self, BackupUse use) {
    this.store = store;
    this.secret = secret;
    this.self = self;
    this.use = use;
  }

  /** Checks the header of {@code file}, and notes its label. */
  BackupFile open(String name, DiskFile file, MasterSecret master) throws IOException {
    BackupFile backup = BackupFile.open(name, file, master, use.allowsOlder());
    label = backup.label();
    return backup;
  }

  /**
   * Takes the next record.
   *
   * @throws KmsException if the store does not take it, or the selection exceeds the app's quota
   */
  void take(Change change) {
    // Asked for each record, so that a rotation ends the restore.
    RecordsUnderSecret held = store.under(secret);
    AppId app = change.app();
    DataRecord record = change.record();
    Optional<DataRecord> present = held.record(app, record.key());
    MergeOutcome outcome =
        use.merges()
            ? held.merge(app, record, self)
            : present
                .map(existing -> Merge.join(existing, record, store.clock().millis()).outcome())
                .orElse(MergeOutcome.INSERTED);
    if (use.merges() && present.isPresent() && LedgerKeys.isNamespace(app)) {
      keepDisplacedLocks(held, outcome.isMerged() ? present.get() : record);
    }
    boolean isSuperseded =
        !outcome.isMerged()
            && present
                .filter(newer -> !newer.valueVersion().equals(record.valueVersion()))
                .isPresent();
    AppTotals counted = new AppTotals(app, 1, outcome.isMerged() ? 1 : 0, isSuperseded ? 1 : 0);
    apps.merge(app, counted, AppTotals::plus);
    newestMs = Math.max(newestMs, record.updatedAtMs());
    if (use.selection().filter(wanted -> wanted.includes(change)).isPresent()) {
      select(app, record);
    }
  }

  /**
   * After a loss of data, the record of locks that wins the merge may not know the other one. The
   * loser is therefore set aside, until a node that has a majority compares the two.
   */
  private static void keepDisplacedLocks(RecordsUnderSecret held, DataRecord loser) {
    String time = Long.toString(loser.updatedAtMs());
    KeyRecordName.parse(loser.key())
        .filter(name -> name.kind().equals(KeyRecordName.LOCKS_KIND))
        .filter(name -> !holds(held, loser))
        .map(name -> new KeyRecordName(KeyRecordName.DISPLACED_KIND, name.app(), time))
        .ifPresent(name -> held.putKeyRecord(name, loser.ciphertext()));
  }

  private static boolean holds(RecordsUnderSecret held, DataRecord record) {
    return held.get(LedgerKeys.NAMESPACE, record.key())
        .filter(winner -> Arrays.equals(winner.ciphertext(), record.ciphertext()))
        .isPresent();
  }

  BackupUse use() {
    return use;
  }

  BackupReport report() {
    return new BackupReport(
        label,
        Optional.of(newestMs).filter(ms -> ms >= 0).map(Instant::ofEpochMilli),
        List.copyOf(apps.values()),
        List.copyOf(selected.values()));
  }

  /** A key that changed during the backup appears again, and its last record counts. */
  private void select(AppId app, DataRecord record) {
    DataRecord earlier = selected.remove(record.key());
    selectedBytes -= earlier == null ? 0 : earlier.chargedBytes();
    if (record.isLive(
        label.map(BackupLabel::begunAt).orElseGet(store.clock()::instant).toEpochMilli())) {
      selected.put(record.key(), record);
      selectedBytes += record.chargedBytes();
    }
    if (selectedBytes > store.limits().quotaOf(app)) {
      throw new KmsException(
          KmsException.Kind.CONFLICT,
          "nothing was copied: these values exceed the app's quota. Choose fewer with --prefix");
    }
  }
}
