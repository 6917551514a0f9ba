package io.novakms.admin;

import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.TIME;
import static io.novakms.admin.Shown.all;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.BackupLabel;
import io.novakms.journal.BackupReport;
import io.novakms.journal.BackupSource;
import io.novakms.journal.BackupUse;
import io.novakms.journal.Backups;
import io.novakms.model.KmsException;
import io.novakms.node.BackupPreparation;
import io.novakms.node.ClusterRestore;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.store.DataStore;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Writes, checks and restores the backups on a node's disk. */
@Dependent
record BackupOperations(
    Backups backups,
    BackupPreparation preparation,
    Gate gate,
    ClusterRestore cluster,
    AppCopier copier,
    DataStore store) {
  static final Shown<Made> MADE =
      new Fields<Made>()
          .with("file", STRING.of(made -> made.written().file()))
          .with("records", LONG.of(made -> made.written().records()))
          .with("bytes", LONG.of(made -> made.written().bytes()))
          .with("complete", BOOLEAN.of(made -> made.missing().isEmpty()))
          .with("missing", STRING.maybe(Made::missing))
          .with("deleted", all(STRING).of(Made::deleted))
          .as("BackupData");

  private static final Shown<BackupReport.AppTotals> APP =
      new Fields<BackupReport.AppTotals>()
          .with("appId", STRING.of(totals -> totals.app().toString()))
          .with("records", LONG.of(BackupReport.AppTotals::records))
          .with("changed", LONG.of(BackupReport.AppTotals::changed))
          .with("superseded", LONG.of(BackupReport.AppTotals::superseded))
          .as("BackupAppData");

  static final Shown<BackupReport> REPORT =
      BackupOperations.<BackupReport>fieldsOf(report -> report).as("BackupReportData");

  static final Shown<Restoration> RESTORATION =
      fieldsOf(Restoration::report)
          .with("delivery", NodeFields.DELIVERY.of(done -> done.result().delivery()))
          .with("dataProblem", STRING.maybe(done -> done.result().problem()))
          .as("RestoreData");

  private static final Duration TIME_LIMIT = Duration.ofMinutes(5);

  /**
   * A backup that was written.
   *
   * @param missing why it may lack acknowledged writes; empty if it is complete
   * @param deleted the older backups that were deleted
   */
  record Made(Backups.Written written, Optional<String> missing, List<String> deleted) {
    String summary() {
      return written.file() + ": " + written.records() + " records";
    }
  }

  /** The totals of a restored backup, and how far its records have reached the other members. */
  record Restoration(BackupReport report, ClusterRestore.Result result) {
    String summary() {
      return report.records() + " records, " + report.changed() + " changed";
    }
  }

  @Inject
  BackupOperations {}

  /** Writes a backup. If it is complete and {@code keep} is given, deletes the surplus ones. */
  Made backup(Optional<Integer> keep) throws InterruptedException {
    if (keep.orElse(1) < 1) {
      throw new UnfitArgument("keep must be at least 1");
    }
    backups.requireDirectory();
    BackupSource source = preparation.prepare();
    Backups.Written written = backups.write(source, TIME_LIMIT);
    List<String> deleted =
        keep.isPresent() && source.isComplete()
            ? backups.prune(source.secret(), written.file(), keep.get(), TIME_LIMIT)
            : List.of();
    return new Made(written, source.missing(), deleted);
  }

  Restoration restore(String file, boolean allowsOlder, boolean revivesDeleted)
      throws InterruptedException {
    prepare(() -> check(file, allowsOlder), revivesDeleted);
    BackupReport report;
    try (GatePermit permit = gate.enterAsPeer()) {
      BackupUse use = new BackupUse(true, allowsOlder);
      report = backups.read(permit.secret().secret(), file, use, TIME_LIMIT);
    }
    return pushed(report);
  }

  BackupReport check(String file, boolean allowsOlder) throws InterruptedException {
    return read(file, new BackupUse(false, allowsOlder));
  }

  AppRestore.Result restoreApp(String file, boolean allowsOlder, AppRestore request)
      throws InterruptedException {
    return copy(request, read(file, request.use(allowsOlder)));
  }

  /**
   * Must precede every merge of a backup.
   *
   * @param revivesDeleted whether the operator accepts that deleted values return
   * @throws KmsException CONFLICT if they could return, and no lost data justifies that
   */
  <E extends Exception> void prepare(ClusterRestore.Preview<E> preview, boolean revivesDeleted)
      throws E {
    if (!revivesDeleted && !cluster.isLossReported()) {
      requireRememberedDeletions(preview.read());
    }
    cluster.prepare(preview);
  }

  private void requireRememberedDeletions(BackupReport backup) {
    Instant remembered = store.clock().instant().minus(store.limits().tombstoneRetention());
    Optional<Instant> madeAt = backup.label().map(BackupLabel::begunAt);
    if (madeAt.filter(remembered::isBefore).isEmpty()) {
      throw new KmsException(
          KmsException.Kind.CONFLICT,
          "nothing was merged: no member reports lost data, and the backup "
              + madeAt.map(time -> "of " + time + " is").orElse("has no date, so it may be")
              + " older than TOMBSTONE_RETENTION_MS. It would bring back values and secrets that"
              + " were deleted since. To give one app copies of its values, use 'nova-kms node"
              + " restore' with --app ID --as NAME. To merge it all the same, add --revive-deleted");
    }
  }

  /** Pushes restored records, so that they do not depend on this node alone. */
  Restoration pushed(BackupReport report) {
    return new Restoration(report, cluster.finish(report, TIME_LIMIT));
  }

  AppRestore.Result copy(AppRestore request, BackupReport report) {
    return copier.copy(request, report.selected());
  }

  private BackupReport read(String file, BackupUse use) throws InterruptedException {
    MasterSecret secret = preparation.lastVerifiedSecret().secret();
    return backups.read(secret, file, use, TIME_LIMIT);
  }

  private static <S> Fields<S> fieldsOf(Function<S, BackupReport> report) {
    Function<S, Optional<BackupLabel>> label = report.andThen(BackupReport::label);
    return new Fields<S>()
        .with("records", LONG.of(report.andThen(BackupReport::records)))
        .with("changed", LONG.of(report.andThen(BackupReport::changed)))
        .with("superseded", LONG.of(report.andThen(BackupReport::superseded)))
        .with("apps", all(APP).of(report.andThen(BackupReport::apps)))
        .with("madeAt", TIME.maybe(all -> label.apply(all).map(BackupLabel::begunAt)))
        .with("complete", BOOLEAN.maybe(all -> label.apply(all).map(BackupLabel::isComplete)))
        .with("newestRecordAt", TIME.maybe(report.andThen(BackupReport::newestRecordAt)));
  }
}
