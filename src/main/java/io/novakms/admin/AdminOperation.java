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

import io.novakms.model.KmsException;
import io.novakms.node.DrainResult;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The operations of an operator. Each is declared only here: its JMX operation, its route under
 * {@code POST /admin} and its audit event are all derived from its constant.
 */
public enum AdminOperation {
  /** Reads every attribute. */
  STATUS("status", Access.BACKUP_READ),

  TICK(
      "tick",
      Access.CHANGE,
      () ->
          new Action<>(
              "tickNow",
              "Starts a tick at once; returns false if one is already running",
              List.of(),
              (on, given) -> on.node.tickNow(),
              BOOLEAN,
              started -> started ? "a tick was started" : "a tick is running already")),

  PUSH(
      "push",
      Access.CHANGE,
      () ->
          new Action<>(
              "pushNow",
              "Pushes all pending changes to all other nodes at once, whatever their"
                  + " back-off, and waits up to 30 seconds for them",
              List.of(),
              (on, given) -> on.node.pushNow(),
              DELIVERY,
              DrainResult::summary)),

  PULL(
      "pull_snapshot",
      Access.CHANGE,
      () ->
          new Action<>(
              "pullSnapshot",
              "Asks one other node for everything it has, for up to 60 seconds, and"
                  + " merges it; if that is not enough, call it again to continue",
              List.of(PEER),
              (on, given) -> on.node.pullSnapshot(given.get(PEER)),
              NodeFields.PULL,
              pull -> pull.records() + " records; " + pull.detail())),

  DRAIN(
      "drain",
      Access.CHANGE,
      () ->
          new Action<>(
              "drain",
              "Closes the gate for apps until resume or a restart, waits until their"
                  + " requests have ended, and pushes all pending changes",
              List.of(SECONDS),
              (on, given) -> on.node.drain(given.get(SECONDS)),
              DELIVERY,
              DrainResult::summary)),

  RESUME(
      "resume",
      Access.CHANGE,
      () ->
          new Action<>(
              "resume",
              "Undoes drain, and starts a tick; returns true if the gate is open now",
              List.of(),
              (on, given) -> on.node.resume(),
              BOOLEAN,
              open -> open ? "the gate is open" : "the gate is still closed")),

  LOST(
      "declare_lost",
      Access.CHANGE,
      () ->
          new Action<>(
              "declareLost",
              "Declares members lost, so that this node stops waiting for them before"
                  + " it opens or counts as caught up. Values that only they held are given"
                  + " up. Applies until the node restarts. Returns the members that it still"
                  + " waits for",
              List.of(MEMBERS),
              (on, given) -> on.node.declareLost(given.get(MEMBERS)),
              all(WALLET),
              still -> still.isEmpty() ? "no member is waited for" : "waits for " + still.size())),

  BACKUP(
      "backup",
      Access.CHANGE,
      () ->
          new Action<>(
              "backup",
              "Writes all values to a sealed file in KMS_DATA_DIR, for up to 5 minutes,"
                  + " and returns its name. Unless the result is complete, the file may lack"
                  + " acknowledged writes",
              List.of(),
              (on, given) -> on.backups.backup(Optional.empty()),
              BackupOperations.MADE,
              BackupOperations.Made::summary)),

  BACKUP_AND_PRUNE(
      "backup",
      Access.CHANGE,
      () ->
          new Action<>(
              "backupAndPrune",
              "Writes a backup, and if it is complete, deletes this cluster's oldest" + " ones",
              List.of(KEEP),
              (on, given) -> on.backups.backup(Optional.of(given.get(KEEP))),
              BackupOperations.MADE,
              made -> made.summary() + "; " + made.deleted().size() + " backups deleted")),

  CHECK_BACKUP(
      "check_backup",
      Access.READ,
      () ->
          new Action<>(
              "checkBackup",
              "The dry run of restore: reads all of a backup, and counts each app's" + " records",
              List.of(FILE, OLDER),
              (on, given) -> on.backups.check(given.get(FILE), given.get(OLDER)),
              BackupOperations.REPORT,
              report -> report.records() + " records, checked only")),

  RESTORE_APP(
      "restore_app",
      Access.CHANGE,
      () ->
          new Action<>(
              "restoreApp",
              "Copies an app's values from a backup to nova-kms/restored/NAME/, for a week. Leaves out keys that were erased since",
              List.of(FILE, OLDER, APP, NAME, PREFIX, DRY_RUN),
              (on, given) -> restoreApp(on, given, false),
              AppRestore.RESULT,
              AppRestore.Result::summary)),

  RESTORE_APP_WITH_ERASED(
      "restore_app",
      Access.CHANGE,
      () ->
          new Action<>(
              "restoreAppWithErased",
              "As restoreApp, but makes keys readable again that were erased since the backup",
              List.of(FILE, OLDER, APP, NAME, PREFIX, DRY_RUN),
              (on, given) -> restoreApp(on, given, true),
              AppRestore.RESULT,
              AppRestore.Result::summary)),

  RESTORE(
      "restore",
      Access.CHANGE,
      () ->
          new Action<>(
              "restore",
              "Merges a backup and pushes it to the other members, for up to 5 minutes"
                  + " each. Newer records are kept, and a damaged backup is refused as a whole",
              List.of(FILE),
              (on, given) -> on.backups.restore(given.get(FILE), false, false),
              BackupOperations.RESTORATION,
              BackupOperations.Restoration::summary)),

  RESTORE_OLDER(
      "restore_older",
      Access.CHANGE,
      () ->
          new Action<>(
              "restoreOlderGeneration",
              "Restores a backup even if it is from before a rotation. Anyone who has"
                  + " that generation of the master secret can forge one",
              List.of(FILE),
              (on, given) -> on.backups.restore(given.get(FILE), true, false),
              BackupOperations.RESTORATION,
              BackupOperations.Restoration::summary)),

  RESTORE_REVIVING(
      "restore",
      Access.CHANGE,
      () ->
          new Action<>(
              "restoreRevivingDeleted",
              "Restores a backup even if no data is lost, and the backup is so old that deleted values return",
              List.of(FILE, OLDER),
              (on, given) -> on.backups.restore(given.get(FILE), given.get(OLDER), true),
              BackupOperations.RESTORATION,
              done -> done.summary() + "; deleted values may return")),

  READ_OLDER_JOURNAL(
      "read_older_journal",
      Access.CHANGE,
      () ->
          new Action<>(
              "readOlderJournal",
              "Consents to reading a journal from before a rotation, which anyone who"
                  + " has that generation of the master secret can forge. Returns whether it"
                  + " could start a tick at once",
              List.of(),
              (on, given) -> on.node.readOlderJournal(),
              BOOLEAN,
              started -> "the journal of an older generation may be read")),

  USE_SECRET(
      "use_secret",
      Access.CHANGE,
      () ->
          new Action<>(
              "useSecret",
              "For one hour, lets this node serve that master secret even if it is"
                  + " unrelated to the former one, and offer its hash if the chain has none."
                  + " Returns the choice",
              List.of(SECRET_HASH),
              (on, given) -> on.node.useSecret(given.get(SECRET_HASH)),
              STRING,
              chosen -> "secret " + chosen)),

  ROTATE_CHECK(
      "rotate_check",
      Access.READ,
      () ->
          new Action<>(
              "checkRotation",
              "Asks every member, and lists the unmet conditions for preparing"
                  + " (problems) and for resetting the hash (commitProblems). If refusesExposures is true,"
                  + " prepareRotation also needs exposures to be empty. Changes nothing",
              List.of(),
              (on, given) -> on.rotation.check(),
              RotationOperations.CHECK,
              RotationOperations::summaryOfCheck)),

  ROTATE_PREPARE(
      "rotate_prepare",
      Access.CHANGE,
      () ->
          new Action<>(
              "prepareRotation",
              "Creates the next generation and gives it to every member. Save the"
                  + " custody file in the result, and then call confirmRotation at this node",
              List.of(),
              (on, given) -> on.rotation.prepare(),
              RotationOperations.PROPOSAL,
              RotationOperations::summaryOfProposal)),

  ROTATE_PREPARE_EXPOSED(
      "rotate_prepare_exposed",
      Access.CHANGE,
      () ->
          new Action<>(
              "prepareExposedRotation",
              "Like prepareRotation, but also if checkRotation lists exposures",
              List.of(),
              (on, given) -> on.rotation.prepareExposed(),
              RotationOperations.PROPOSAL,
              RotationOperations::summaryOfProposal)),

  ROTATE_CONFIRM(
      "rotate_confirm",
      Access.CHANGE,
      () ->
          new Action<>(
              "confirmRotation",
              "Tells every member that the rotation is prepared. It takes effect when"
                  + " the registry's owner calls resetMasterSecretHash()",
              List.of(PREPARED_HASH),
              (on, given) -> on.rotation.confirm(given.get(PREPARED_HASH)),
              RotationOperations.HASH,
              candidate -> "hash " + candidate)),

  ROTATE_ABORT(
      "rotate_abort",
      Access.CHANGE,
      () ->
          new Action<>(
              "abortRotation",
              "Cancels the rotation at every member, and lists the members that were" + " not told",
              List.of(),
              (on, given) -> on.rotation.abort(),
              all(STRING),
              missed -> missed.isEmpty() ? "every member was told" : String.join("; ", missed))),

  APP_USAGE(
      "app_usage",
      Access.READ,
      () ->
          new Action<>(
              "appUsage",
              "Lists the 1,000 apps that store most at this node and the 100 busiest,"
                  + " with their recent requests, their limits and their status in the"
                  + " registry, and the generations that every app has used",
              List.of(),
              (on, given) -> on.appData.usage(),
              UsageReport.SHOWN,
              usage -> usage.apps().size() + usage.omitted() + " apps")),

  CHECK_APP_DELETION(
      "check_app_deletion",
      Access.READ,
      () ->
          new Action<>(
              "checkAppDeletion",
              "The dry run of deleteAppData: checks that the app is revoked, and counts"
                  + " its values",
              List.of(APP),
              (on, given) -> on.appData.checkDeletion(given.get(APP)),
              AppDataOperations.DELETION,
              found -> "app " + found.left().app() + " has " + found.left().values() + " values")),

  DELETE_APP_DATA(
      "delete_app_data",
      Access.CHANGE,
      () ->
          new Action<>(
              "deleteAppData",
              "Deletes up to 1,000 values and secrets of a revoked app at all members,"
                  + " and keeps its budgets. Call it again until the result is complete",
              List.of(APP),
              (on, given) -> on.appData.delete(given.get(APP)),
              AppDataOperations.DELETION,
              done -> "app " + done.left().app() + ": " + done.deleted() + " values deleted")),

  CHECK_APP(
      "check_app",
      Access.READ,
      () ->
          new Action<>(
              "checkApp",
              "Compares the registry's app with the one that has used its id",
              List.of(APP),
              (on, given) -> on.appIds.check(given.get(APP)),
              AppIdOperations.COMPARISON,
              AppIdOperations.Comparison::summary)),

  ACCEPT_APP(
      "accept_app",
      Access.CHANGE,
      () ->
          new Action<>(
              "acceptApp",
              "Gives an app all keys and values of another app that had its id before",
              List.of(APP, CREATED_AT),
              (on, given) -> on.appIds.accept(given.get(APP), given.get(CREATED_AT)),
              AppIdOperations.COMPARISON,
              AppIdOperations.Comparison::summary)),

  READMIT(
      "readmit",
      Access.CHANGE,
      () ->
          new Action<>(
              "readmit",
              "Serves an instance, version or app again whose removal the chain has lost",
              List.of(APP, SUBJECT),
              (on, given) -> on.appIds.readmit(given.get(APP), given.get(SUBJECT)),
              STRING,
              readmitted -> readmitted)),

  CHECK_SAFETY(
      "check_safety",
      Access.READ,
      () ->
          new Action<>(
              "checkSafety",
              "Lists what is unsafe about this node's settings, files, process and server",
              List.of(),
              (on, given) -> on.safety.run(),
              SafetyCheck.REPORT,
              report -> report.findings().size() + " findings")),

  /** Returns a chunk of a backup. JMX does not offer it. */
  DOWNLOAD("download", Access.BACKUP_READ),

  /** Takes a chunk of a backup. JMX does not offer it. */
  UPLOAD("upload", Access.CHANGE);

  private enum Access {
    /** The operation may change the node or the cluster. */
    CHANGE,
    /** It changes nothing that outlasts it. */
    READ,
    /** It only reads, and the wallets in {@code KMS_BACKUP_OPERATORS} may run it too. */
    BACKUP_READ
  }

  private final String event;
  private final Access access;

  /** Built on demand, so that the command does not load the types of all results at its start. */
  private final Optional<Supplier<Action<?>>> action;

  AdminOperation(String event, Access access) {
    this(event, access, null);
  }

  AdminOperation(String event, Access access, Supplier<Action<?>> action) {
    this.event = event;
    this.access = access;
    this.action = Optional.ofNullable(action);
  }

  private static AppRestore.Result restoreApp(
      Operations on, Arguments given, boolean includesErased) throws InterruptedException {
    AppRestore request =
        AppRestore.of(
            given.get(APP), given.get(NAME), given.get(PREFIX), given.get(DRY_RUN), includesErased);
    return on.backups.restoreApp(given.get(FILE), given.get(OLDER), request);
  }

  /** Returns the operation whose {@link #word} is {@code word}. */
  public static Optional<AdminOperation> of(String word) {
    return Stream.of(values()).filter(operation -> operation.word().equals(word)).findFirst();
  }

  /** Returns the last segment of the route. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns whether the operation changes nothing that outlasts it. */
  public boolean isRead() {
    return access != Access.CHANGE;
  }

  /** Returns whether the wallets in {@code KMS_BACKUP_OPERATORS} may run the operation. */
  public boolean isForBackupOperators() {
    return access == Access.BACKUP_READ;
  }

  /** Returns the name of the audit event, which is the same for JMX and HTTP. */
  public String event() {
    return "admin." + event;
  }

  /** Returns the name of the JMX operation, if there is one. */
  public Optional<String> jmxName() {
    return action().map(Action::jmxName);
  }

  /**
   * Returns the arguments of the JMX operation, taken from the fields of a request.
   *
   * @throws KmsException BAD_REQUEST if the field is missing or has the wrong type
   */
  public Object[] arguments(JsonNode request) {
    return Arguments.ofJson(action().orElseThrow().parameters(), request).forJmx();
  }

  /** Returns what the operation does; empty for the status and for the transfer of a backup. */
  Optional<Action<?>> action() {
    return action.map(Supplier::get);
  }
}
