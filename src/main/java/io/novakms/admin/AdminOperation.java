package io.novakms.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The operations under {@code POST /admin}, and their counterparts in JMX. */
public enum AdminOperation {
  /** Reads every attribute. */
  STATUS("status", null, null),
  /** Starts a tick. */
  TICK("tick", "tickNow", null),
  /** Pushes pending changes. */
  PUSH("push", "pushNow", null),
  /** Merges another node's data. */
  PULL("pull_snapshot", "pullSnapshot", "wallet"),
  /** Closes the gate for apps, and pushes pending changes. */
  DRAIN("drain", "drain", "seconds"),
  /** Ends a drain. */
  RESUME("resume", "resume", null),
  /** Stops waiting for members that will not return. */
  LOST("declare_lost", "declareLost", "wallets"),
  /** Writes a backup to the node's disk. */
  BACKUP("backup", "backup", null),
  /** Writes a backup to the node's disk, and deletes the oldest ones. */
  BACKUP_AND_PRUNE("backup", "backupAndPrune", "keep"),
  /** Reads a backup on the node's disk, and changes nothing. */
  CHECK_BACKUP("check_backup", "checkBackup", "file"),
  /** Copies an app's values from a backup on the node's disk to keys of their own. */
  RESTORE_APP("restore_app", "restoreApp", "file"),
  /** Merges a backup from the node's disk. */
  RESTORE("restore", "restore", "file"),
  /** Merges a backup from the node's disk that may be from before a rotation. */
  RESTORE_OLDER("restore_older", "restoreOlderGeneration", "file"),
  /** Consents to reading a journal from before a rotation. */
  READ_OLDER_JOURNAL("read_older_journal", "readOlderJournal", null),
  /** Says which master secret the cluster should have. */
  USE_SECRET("use_secret", "useSecret", "hash"),
  /** Checks the conditions of a rotation at every member. */
  ROTATE_CHECK("rotate_check", "checkRotation", null),
  /** Gives a new generation to every member, and returns its custody file. */
  ROTATE_PREPARE("rotate_prepare", "prepareRotation", null),
  /** Tells every member that the rotation is prepared. */
  ROTATE_CONFIRM("rotate_confirm", "confirmRotation", "hash"),
  /** Cancels a rotation. */
  ROTATE_ABORT("rotate_abort", "abortRotation", null),
  /** Lists what each app stores. */
  APP_USAGE("app_usage", "appUsage", null),
  /** Checks that an app's data may be deleted, and counts it. */
  CHECK_APP_DELETION("check_app_deletion", "checkAppDeletion", "app"),
  /** Deletes values of a revoked app. */
  DELETE_APP_DATA("delete_app_data", "deleteAppData", "app"),
  /** Returns a chunk of a backup. JMX does not offer it. */
  DOWNLOAD("download", null, null),
  /** Takes a chunk of a backup. JMX does not offer it. */
  UPLOAD("upload", null, null);

  private final String event;
  private final String jmxName;
  private final String parameter;

  AdminOperation(String event, String jmxName, String parameter) {
    this.event = event;
    this.jmxName = jmxName;
    this.parameter = parameter;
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
    return switch (this) {
      case STATUS, ROTATE_CHECK, APP_USAGE, CHECK_APP_DELETION, CHECK_BACKUP, DOWNLOAD -> true;
      default -> false;
    };
  }

  /** Returns whether the wallets in {@code KMS_BACKUP_OPERATORS} may run the operation. */
  public boolean isForBackupOperators() {
    return this == STATUS || this == DOWNLOAD;
  }

  /** Returns the name of the audit event, which is the same for JMX and HTTP. */
  public String event() {
    return "admin." + event;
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
    if (parameter == null) {
      return new Object[0];
    }
    return switch (this) {
      case DRAIN, BACKUP_AND_PRUNE ->
          new Object[] {field(request, parameter, JsonNode::isInt, "a whole number").intValue()};
      case CHECK_BACKUP ->
          new Object[] {text(request, parameter), flag(request, "older_generation")};
      case RESTORE_APP ->
          new Object[] {
            text(request, parameter),
            flag(request, "older_generation"),
            text(request, "app"),
            text(request, "name"),
            request.has("prefix") ? text(request, "prefix") : "",
            flag(request, "dry_run")
          };
      default -> new Object[] {text(request, parameter)};
    };
  }

  private static String text(JsonNode request, String name) {
    return field(request, name, JsonNode::isTextual, "a string").textValue();
  }

  private static boolean flag(JsonNode request, String name) {
    return request.has(name)
        && field(request, name, JsonNode::isBoolean, "true or false").booleanValue();
  }

  private static JsonNode field(
      JsonNode request, String name, Predicate<JsonNode> isValid, String type) {
    if (!isValid.test(request.path(name))) {
      throw new KmsException(Kind.BAD_REQUEST, "'" + name + "' must be " + type);
    }
    return request.path(name);
  }
}
