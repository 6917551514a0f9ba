package io.novakms.admin;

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

import io.novakms.model.KmsException;
import io.novakms.model.Word;
import java.util.List;
import java.util.Optional;
import javax.management.MBeanOperationInfo;
import javax.management.openmbean.OpenMBeanOperationInfo;
import javax.management.openmbean.OpenMBeanOperationInfoSupport;
import javax.management.openmbean.OpenMBeanParameterInfo;
import tools.jackson.databind.JsonNode;

/**
 * The operations of an operator. The JMX operation, the route under {@code POST /admin} and the
 * audit event of each are derived from its constant. {@link Operations} has their work.
 */
public enum AdminOperation implements Word {
  /** Reads every attribute. */
  STATUS,

  TICK("tickNow", "Starts a tick at once; returns false if one is already running"),

  PUSH(
      "pushNow",
      "Pushes all pending changes to all other nodes at once, whatever their back-off, and waits up"
          + " to 30 seconds for them"),

  PULL(
      "pullSnapshot",
      "Asks one other node for everything it has, for up to 60 seconds, and merges it; if that is"
          + " not enough, call it again to continue",
      PEER),

  DRAIN(
      "drain",
      "Closes the gate for apps until resume or a restart, waits until their requests have ended,"
          + " and pushes all pending changes",
      SECONDS),

  RESUME("resume", "Undoes drain, and starts a tick; returns true if the gate is open now"),

  LOST(
      "declareLost",
      "Declares members lost, so that this node stops waiting for them before it opens or counts as"
          + " caught up. Values that only they held are given up. Applies until the node restarts."
          + " Returns the members that it still waits for",
      MEMBERS),

  BACKUP(
      "backup",
      "Writes all values to a sealed file in KMS_DATA_DIR, for up to 5 minutes, and returns its"
          + " name. Unless the result is complete, the file may lack acknowledged writes"),

  BACKUP_AND_PRUNE(
      "backupAndPrune",
      "Writes a backup, and if it is complete, deletes this cluster's oldest ones",
      KEEP),

  CHECK_BACKUP(
      "checkBackup",
      "The dry run of restore: reads all of a backup, and counts each app's records",
      FILE,
      OLDER),

  RESTORE_APP(
      "restoreApp",
      "Copies an app's values from a backup to nova-kms/restored/NAME/, for a week. Leaves out keys"
          + " that were erased since",
      FILE,
      OLDER,
      APP,
      NAME,
      PREFIX,
      DRY_RUN),

  RESTORE_APP_WITH_ERASED(
      "restoreAppWithErased",
      "As restoreApp, but makes keys readable again that were erased since the backup",
      FILE,
      OLDER,
      APP,
      NAME,
      PREFIX,
      DRY_RUN),

  RESTORE(
      "restore",
      "Merges a backup and pushes it to the other members, for up to 5 minutes each. Newer records"
          + " are kept, and a damaged backup is refused as a whole",
      FILE),

  RESTORE_OLDER(
      "restoreOlderGeneration",
      "Restores a backup even if it is from before a rotation. Anyone who has that generation of"
          + " the master secret can forge one",
      FILE),

  RESTORE_REVIVING(
      "restoreRevivingDeleted",
      "Restores a backup even if no data is lost, and the backup is so old that deleted values"
          + " return",
      FILE,
      OLDER),

  READ_OLDER_JOURNAL(
      "readOlderJournal",
      "Consents to reading a journal from before a rotation, which anyone who has that generation"
          + " of the master secret can forge. Returns whether it could start a tick at once"),

  USE_SECRET(
      "useSecret",
      "For one hour, lets this node serve that master secret even if it is unrelated to the former"
          + " one, and offer its hash if the chain has none. Returns the choice",
      SECRET_HASH),

  ROTATE_CHECK(
      "checkRotation",
      "Asks every member, and lists the unmet conditions for preparing (problems) and for resetting"
          + " the hash (commitProblems). If refusesExposures is true, prepareRotation also needs"
          + " exposures to be empty. Changes nothing"),

  ROTATE_PREPARE(
      "prepareRotation",
      "Creates the next generation and gives it to every member. Save the custody file in the"
          + " result, and then call confirmRotation at this node"),

  ROTATE_PREPARE_EXPOSED(
      "prepareExposedRotation", "Like prepareRotation, but also if checkRotation lists exposures"),

  ROTATE_CONFIRM(
      "confirmRotation",
      "Tells every member that the rotation is prepared. It takes effect when the registry's owner"
          + " calls resetMasterSecretHash()",
      PREPARED_HASH),

  ROTATE_ABORT(
      "abortRotation",
      "Cancels the rotation at every member, and lists the members that were not told"),

  APP_USAGE(
      "appUsage",
      "Lists the 1,000 apps that store most at this node and the 100 busiest, with their recent"
          + " requests, their limits and their status in the registry, and the generations that"
          + " every app has used"),

  CHECK_APP_DELETION(
      "checkAppDeletion",
      "The dry run of deleteAppData: checks that the app is revoked, and counts its values",
      APP),

  DELETE_APP_DATA(
      "deleteAppData",
      "Deletes up to 1,000 values and secrets of a revoked app at all members, and keeps its"
          + " budgets. Call it again until the result is complete",
      APP),

  CHECK_APP("checkApp", "Compares the registry's app with the one that has used its id", APP),

  ACCEPT_APP(
      "acceptApp",
      "Gives an app all keys and values of another app that had its id before",
      APP,
      CREATED_AT),

  READMIT(
      "readmit",
      "Serves an instance, version or app again whose removal the chain has lost",
      APP,
      SUBJECT),

  CHECK_SAFETY(
      "checkSafety", "Lists what is unsafe about this node's settings, files, process and server"),

  /** Returns a chunk of a backup. JMX does not offer it. */
  DOWNLOAD,

  /** Takes a chunk of a backup. JMX does not offer it. */
  UPLOAD;

  private final String jmxName;
  private final String description;
  private final List<Parameter<?>> parameters;

  AdminOperation() {
    this(null, null);
  }

  /**
   * Declares an operation that JMX offers.
   *
   * @param description what a JMX console shows beside the name
   * @param parameters the parameters, in the order of the JMX signature
   */
  AdminOperation(String jmxName, String description, Parameter<?>... parameters) {
    this.jmxName = jmxName;
    this.description = description;
    this.parameters = List.of(parameters);
  }

  /** Returns the operation whose {@link #word} is {@code word}. */
  public static Optional<AdminOperation> of(String word) {
    return Word.find(values(), word);
  }

  /** Returns whether the operation changes nothing that outlasts it. */
  public boolean isRead() {
    return switch (this) {
      case CHECK_BACKUP, ROTATE_CHECK, APP_USAGE, CHECK_APP_DELETION, CHECK_APP, CHECK_SAFETY ->
          true;
      default -> isForBackupOperators();
    };
  }

  /** Returns whether the wallets in {@code KMS_BACKUP_OPERATORS} may run the operation. */
  public boolean isForBackupOperators() {
    return this == STATUS || this == DOWNLOAD;
  }

  /** Returns the name of the audit event, which is the same for JMX and HTTP. */
  public String event() {
    return switch (this) {
      case PULL -> "admin.pull_snapshot";
      case LOST -> "admin.declare_lost";
      case BACKUP_AND_PRUNE -> BACKUP.event();
      case RESTORE_APP_WITH_ERASED -> RESTORE_APP.event();
      case RESTORE_REVIVING -> RESTORE.event();
      default -> "admin." + word();
    };
  }

  /** Returns the name of the JMX operation, if there is one. */
  public Optional<String> jmxName() {
    return Optional.ofNullable(jmxName);
  }

  /**
   * Returns the arguments of the JMX operation, taken from the fields of a request.
   *
   * @throws KmsException BAD_REQUEST if the field is missing or has the wrong type
   */
  public Object[] arguments(JsonNode request) {
    return Arguments.ofJson(parameters, request).values().toArray();
  }

  List<Parameter<?>> parameters() {
    return parameters;
  }

  OpenMBeanOperationInfo info(Shown<?> result) {
    return new OpenMBeanOperationInfoSupport(
        jmxName,
        description,
        parameters.stream().map(Parameter::info).toArray(OpenMBeanParameterInfo[]::new),
        result.type(),
        MBeanOperationInfo.ACTION);
  }
}
