package io.novakms.admin;

import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.TIME;
import static io.novakms.admin.Shown.all;

import io.novakms.admin.OperationRunner.UnfitArgument;
import io.novakms.crypto.MasterSecret;
import io.novakms.journal.BackupLabel;
import io.novakms.journal.BackupReport;
import io.novakms.journal.BackupSource;
import io.novakms.journal.BackupUse;
import io.novakms.journal.Backups;
import io.novakms.node.DrainResult;
import io.novakms.node.GatePermit;
import io.novakms.wiring.NodeGraph;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes, checks and restores the backups on a node's disk. */
final class BackupOperations {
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
          .with("delivery", NodeFields.DELIVERY.of(Restoration::delivery))
          .as("RestoreData");

  private static final Duration TIME_LIMIT = Duration.ofMinutes(5);

  private final NodeGraph node;
  private final Backups backups;
  private final OperationRunner runner;

  /**
   * A backup that was written.
   *
   * @param missing why it may lack acknowledged writes; empty if it is complete
   * @param deleted the older backups that were deleted
   */
  record Made(Backups.Written written, Optional<String> missing, List<String> deleted) {}

  /** The totals of a restored backup, and how far its records have reached the other members. */
  record Restoration(BackupReport report, DrainResult delivery) {}

  BackupOperations(NodeGraph node, Backups backups, OperationRunner runner) {
    this.node = node;
    this.backups = backups;
    this.runner = runner;
  }

  /** Writes a backup. If it is complete and {@code keep} is given, deletes the surplus ones. */
  Made backup(Optional<Integer> keep) {
    return runner.run(
        AdminOperation.BACKUP.event(),
        null,
        () -> {
          if (keep.orElse(1) < 1) {
            throw new UnfitArgument("keep must be at least 1");
          }
          backups.requireDirectory();
          BackupSource source = node.backupPreparation().prepare();
          Backups.Written written = backups.write(source, TIME_LIMIT);
          List<String> deleted =
              keep.isPresent() && source.isComplete()
                  ? backups.prune(source.secret(), written.file(), keep.get(), TIME_LIMIT)
                  : List.of();
          return new Made(written, source.missing(), deleted);
        },
        made ->
            (made.written().file() + ": " + made.written().records() + " records")
                + (keep.isPresent() ? "; " + made.deleted().size() + " backups deleted" : ""));
  }

  Restoration restore(String file, boolean allowsOlder) {
    return runner.run(
        (allowsOlder ? AdminOperation.RESTORE_OLDER : AdminOperation.RESTORE).event(),
        null,
        () -> {
          BackupReport report;
          try (GatePermit permit = node.gate().enterAsPeer()) {
            BackupUse use = new BackupUse(true, allowsOlder);
            report = backups.read(permit.secret().secret(), file, use, TIME_LIMIT);
          }
          return pushed(report);
        },
        done -> done.report().records() + " records, " + done.report().changed() + " changed");
  }

  BackupReport check(String file, boolean allowsOlder) {
    return runner.run(
        AdminOperation.CHECK_BACKUP.event(),
        null,
        () -> read(file, new BackupUse(false, allowsOlder)),
        report -> report.records() + " records, checked only" + consent(allowsOlder));
  }

  AppRestore.Result restoreApp(String file, boolean allowsOlder, Supplier<AppRestore> parsed) {
    return runner.run(
        AdminOperation.RESTORE_APP.event(),
        null,
        () -> {
          AppRestore request = parsed.get();
          return copy(request, read(file, request.use(allowsOlder)));
        },
        done -> done.summary() + consent(allowsOlder));
  }

  /** Pushes restored records, so that they do not depend on this node alone. */
  Restoration pushed(BackupReport report) {
    node.journalLoss().accept("a backup was restored");
    return new Restoration(report, node.maintenance().pushNow(TIME_LIMIT));
  }

  AppRestore.Result copy(AppRestore request, BackupReport report) {
    return request.copy(node, report.selected());
  }

  private BackupReport read(String file, BackupUse use) throws InterruptedException {
    MasterSecret secret = node.backupPreparation().lastVerifiedSecret().secret();
    return backups.read(secret, file, use, TIME_LIMIT);
  }

  private static String consent(boolean allowsOlder) {
    return allowsOlder ? "; older generations allowed" : "";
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
