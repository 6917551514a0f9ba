package io.novakms.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import java.util.Locale;
import java.util.Optional;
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
      case STATUS, ROTATE_CHECK, APP_USAGE, CHECK_APP_DELETION, DOWNLOAD -> true;
      default -> false;
    };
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
    JsonNode value = request.path(parameter);
    if (this == DRAIN ? !value.isInt() : !value.isTextual()) {
      String type = this == DRAIN ? "a whole number" : "a string";
      throw new KmsException(Kind.BAD_REQUEST, "'" + parameter + "' must be " + type);
    }
    return new Object[] {this == DRAIN ? (Object) value.intValue() : value.textValue()};
  }
}
