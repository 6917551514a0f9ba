package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.Output;
import java.time.Duration;
import tools.jackson.databind.node.ObjectNode;

/** A way to run a node's operations. Requests and results are the same over JMX and HTTP. */
interface NodeAccess extends AutoCloseable {
  /** Returns the time limit for {@code operation}, which is somewhat more than the node's own. */
  static Duration timeLimit(AdminOperation operation) {
    return switch (operation) {
      case STATUS, TICK, RESUME, READ_OLDER_JOURNAL, USE_SECRET, CHECK_SAFETY ->
          Duration.ofSeconds(30);
      case PUSH, PULL, DOWNLOAD, APP_USAGE, CHECK_APP_DELETION, CHECK_APP, ACCEPT_APP, READMIT ->
          Duration.ofSeconds(90);
      case ROTATE_CHECK, ROTATE_PREPARE, ROTATE_PREPARE_EXPOSED, ROTATE_CONFIRM, ROTATE_ABORT ->
          Duration.ofMinutes(3);
      case DRAIN, LOST, BACKUP, BACKUP_AND_PRUNE, CHECK_BACKUP, UPLOAD, DELETE_APP_DATA ->
          Duration.ofMinutes(6);
      case RESTORE_APP, RESTORE_APP_WITH_ERASED -> Duration.ofMinutes(11);
      case RESTORE, RESTORE_OLDER, RESTORE_REVIVING -> Duration.ofMinutes(16);
    };
  }

  /** Runs {@code operation} and returns its result. */
  ObjectNode call(AdminOperation operation, ObjectNode arguments);

  /** Runs an operation that has no arguments. */
  default ObjectNode call(AdminOperation operation) {
    return call(operation, Output.object());
  }

  @Override
  void close();
}
