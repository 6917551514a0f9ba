package io.novakms.journal;

import io.novakms.model.AppId;
import io.novakms.store.DataRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a backup holds, and how that compares with the store.
 *
 * @param label empty for a backup of release 1.3.0 or earlier
 * @param newestRecordAt when its latest record was written; empty if it has none
 * @param apps the totals of each app, ordered by id. App 0 holds the ledgers of budgets
 * @param selected the values that {@link BackupUse#selection} asked for
 */
public record BackupReport(
    Optional<BackupLabel> label,
    Optional<Instant> newestRecordAt,
    List<AppTotals> apps,
    List<DataRecord> selected) {

  /**
   * The records of one app. Those that are neither changed nor superseded are stored already.
   *
   * @param records how many the backup has, including deletions
   * @param changed how many a restore stored, or would store
   * @param superseded how many lose to a newer value or deletion in the store
   */
  public record AppTotals(AppId app, long records, long changed, long superseded) {
    AppTotals plus(AppTotals more) {
      return new AppTotals(
          app, records + more.records, changed + more.changed, superseded + more.superseded);
    }
  }

  /**
   * Returns whether the backup can stand in for lost data. Backups of release 1.3.0 and earlier do
   * not say whether they are complete, so they count unless they are empty.
   */
  public boolean replacesLostData() {
    return label.map(BackupLabel::isComplete).orElseGet(() -> records() > 0);
  }

  public long records() {
    return apps.stream().mapToLong(AppTotals::records).sum();
  }

  public long changed() {
    return apps.stream().mapToLong(AppTotals::changed).sum();
  }

  public long superseded() {
    return apps.stream().mapToLong(AppTotals::superseded).sum();
  }
}
