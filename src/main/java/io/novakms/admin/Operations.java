package io.novakms.admin;

import static io.novakms.admin.NodeFields.DELIVERY;
import static io.novakms.admin.Parameter.APP;
import static io.novakms.admin.Parameter.CREATED_AT;
import static io.novakms.admin.Parameter.DRY_RUN;
import static io.novakms.admin.Parameter.FILE;
import static io.novakms.admin.Parameter.KEEP;
import static io.novakms.admin.Parameter.MEMBERS;
import static io.novakms.admin.Parameter.NAME;
import static io.novakms.admin.Parameter.OLDER;
import static io.novakms.admin.Parameter.PEER;
import static io.novakms.admin.Parameter.PREFIX;
import static io.novakms.admin.Parameter.PREPARED_HASH;
import static io.novakms.admin.Parameter.SECONDS;
import static io.novakms.admin.Parameter.SECRET_HASH;
import static io.novakms.admin.Parameter.SUBJECT;
import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.WALLET;
import static io.novakms.admin.Shown.all;

import io.novakms.node.DrainResult;
import io.novakms.secret.rotation.Proposal;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Optional;

/** Assigns the work of each {@link AdminOperation} to the class for its subject. */
@Dependent
record Operations(
    NodeOperations node,
    BackupOperations backups,
    RotationOperations rotation,
    AppDataOperations appData,
    AppIdOperations appIds,
    SafetyCheck safety) {

  @Inject
  Operations {}

  /** Returns the work and the result of an operation that JMX offers. */
  Action<?> actionOf(AdminOperation operation) {
    return switch (operation) {
      case TICK ->
          new Action<>(
              _ -> node.tickNow(),
              BOOLEAN,
              started -> started ? "a tick was started" : "a tick is running already");
      case PUSH -> new Action<>(_ -> node.pushNow(), DELIVERY, DrainResult::summary);
      case PULL ->
          new Action<>(
              given -> node.pullSnapshot(given.get(PEER)),
              NodeFields.PULL,
              pull -> pull.records() + " records; " + pull.detail());
      case DRAIN ->
          new Action<>(given -> node.drain(given.get(SECONDS)), DELIVERY, DrainResult::summary);
      case RESUME ->
          new Action<>(
              _ -> node.resume(),
              BOOLEAN,
              open -> open ? "the gate is open" : "the gate is still closed");
      case LOST ->
          new Action<>(
              given -> node.declareLost(given.get(MEMBERS)),
              all(WALLET),
              still -> still.isEmpty() ? "no member is waited for" : "waits for " + still.size());
      case BACKUP ->
          new Action<>(
              _ -> backups.backup(Optional.empty()),
              BackupOperations.MADE,
              BackupOperations.Made::summary);
      case BACKUP_AND_PRUNE ->
          new Action<>(
              given -> backups.backup(Optional.of(given.get(KEEP))),
              BackupOperations.MADE,
              made -> made.summary() + "; " + made.deleted().size() + " backups deleted");
      case CHECK_BACKUP ->
          new Action<>(
              given -> backups.check(given.get(FILE), given.get(OLDER)),
              BackupOperations.REPORT,
              report -> report.records() + " records, checked only");
      case RESTORE_APP -> restoreApp(false);
      case RESTORE_APP_WITH_ERASED -> restoreApp(true);
      case RESTORE -> restore(false);
      case RESTORE_OLDER -> restore(true);
      case RESTORE_REVIVING ->
          new Action<>(
              given -> backups.restore(given.get(FILE), given.get(OLDER), true),
              BackupOperations.RESTORATION,
              done -> done.summary() + "; deleted values may return");
      case READ_OLDER_JOURNAL ->
          new Action<>(
              _ -> node.readOlderJournal(),
              BOOLEAN,
              started -> "the journal of an older generation may be read");
      case USE_SECRET ->
          new Action<>(
              given -> node.useSecret(given.get(SECRET_HASH)),
              STRING,
              chosen -> "secret " + chosen);
      case ROTATE_CHECK ->
          new Action<>(
              _ -> rotation.withChain().check(),
              RotationOperations.CHECK,
              RotationOperations::summaryOfCheck);
      case ROTATE_PREPARE -> proposal(_ -> rotation.withChain().prepareUnlessExposed());
      case ROTATE_PREPARE_EXPOSED -> proposal(_ -> rotation.withChain().prepare());
      case ROTATE_CONFIRM ->
          new Action<>(
              given -> rotation.confirm(given.get(PREPARED_HASH)),
              RotationOperations.HASH,
              candidate -> "hash " + candidate);
      case ROTATE_ABORT ->
          new Action<>(
              _ -> rotation.withChain().abort(),
              all(STRING),
              missed -> missed.isEmpty() ? "every member was told" : String.join("; ", missed));
      case APP_USAGE ->
          new Action<>(
              _ -> appData.usage(),
              UsageReport.SHOWN,
              usage -> usage.apps().size() + usage.omitted() + " apps");
      case CHECK_APP_DELETION ->
          new Action<>(
              given -> appData.checkDeletion(given.get(APP)),
              AppDataOperations.DELETION,
              found -> "app " + found.left().app() + " has " + found.left().values() + " values");
      case DELETE_APP_DATA ->
          new Action<>(
              given -> appData.delete(given.get(APP)),
              AppDataOperations.DELETION,
              done -> "app " + done.left().app() + ": " + done.deleted() + " values deleted");
      case CHECK_APP -> comparison(given -> appIds.check(given.get(APP)));
      case ACCEPT_APP -> comparison(given -> appIds.accept(given.get(APP), given.get(CREATED_AT)));
      case READMIT ->
          new Action<>(
              given -> appIds.readmit(given.get(APP), given.get(SUBJECT)),
              STRING,
              readmitted -> readmitted);
      case CHECK_SAFETY ->
          new Action<>(
              _ -> safety.run(),
              SafetyCheck.REPORT,
              report -> report.findings().size() + " findings");
      case STATUS, DOWNLOAD, UPLOAD ->
          throw new IllegalArgumentException(operation + " has no action");
    };
  }

  private Action<?> restoreApp(boolean withErased) {
    Action.Work<AppRestore.Result> work =
        given ->
            backups.restoreApp(
                given.get(FILE),
                given.get(OLDER),
                AppRestore.of(
                    given.get(APP),
                    given.get(NAME),
                    given.get(PREFIX),
                    given.get(DRY_RUN),
                    withErased));
    return new Action<>(work, AppRestore.RESULT, AppRestore.Result::summary);
  }

  private Action<?> restore(boolean allowsOlder) {
    return new Action<>(
        given -> backups.restore(given.get(FILE), allowsOlder, false),
        BackupOperations.RESTORATION,
        BackupOperations.Restoration::summary);
  }

  private static Action<?> proposal(Action.Work<Proposal> work) {
    return new Action<>(work, RotationOperations.PROPOSAL, RotationOperations::summaryOfProposal);
  }

  private static Action<?> comparison(Action.Work<AppIdOperations.Comparison> work) {
    return new Action<>(work, AppIdOperations.COMPARISON, AppIdOperations.Comparison::summary);
  }
}
