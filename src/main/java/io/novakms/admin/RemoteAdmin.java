package io.novakms.admin;

import io.novakms.audit.AuditEvent.Target;
import io.novakms.config.KmsConfig;
import io.novakms.journal.BackupReport;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.secret.custody.Custody;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Offers the attributes and operations of the JMX bean as JSON, for operators who cannot reach JMX.
 * The caller has authenticated the operator, and writes the audit event.
 */
@Dependent
public class RemoteAdmin {
  private final OpenBean<NodeSnapshot> bean;
  private final Operations operations;

  @Inject
  RemoteAdmin(NodeObserver observer, Operations operations, KmsConfig config, Custody custody) {
    this.bean = NodeBean.attributes(observer, config, custody);
    this.operations = operations;
  }

  /** Returns every attribute. */
  public ObjectNode status() {
    return OpenJson.ofAttributes(bean.allAttributes());
  }

  /**
   * Runs an operation that JMX offers.
   *
   * @param about receives what the operation is about, if anything
   * @param done receives a summary of the result
   * @throws KmsException if the operation is refused
   */
  public ObjectNode run(
      AdminOperation operation, JsonNode request, Consumer<Target> about, Consumer<String> done) {
    Arguments given = Arguments.ofJson(operation.parameters(), request);
    given.target().ifPresent(about);
    try {
      return OpenJson.ofResult(operations.actionOf(operation).run(given, done));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KmsException(Kind.UNAVAILABLE, "the operation was interrupted", e);
    }
  }

  /**
   * Must be called before an uploaded backup is merged, whose beginning {@code preview} checks.
   *
   * @param revivesDeleted whether the operator accepts that deleted values return
   */
  public void prepareRestore(Supplier<BackupReport> preview, boolean revivesDeleted) {
    operations.backups().prepare(preview::get, revivesDeleted);
  }

  /** Pushes the records of an uploaded backup, and returns the same result as a restore. */
  public ObjectNode pushRestored(BackupReport report) {
    return json(BackupOperations.RESTORATION, operations.backups().pushed(report));
  }

  /** Returns the same result for an uploaded backup as the check of one on the disk. */
  public ObjectNode checked(BackupReport report) {
    return json(BackupOperations.REPORT, report);
  }

  /**
   * Copies the values that {@code request} selected from an uploaded backup.
   *
   * @param done receives a summary of the result
   */
  public ObjectNode copy(AppRestore request, BackupReport report, Consumer<String> done) {
    AppRestore.Result result = operations.backups().copy(request, report);
    done.accept(result.summary());
    return json(AppRestore.RESULT, result);
  }

  private static <T> ObjectNode json(Shown<T> shown, T result) {
    return OpenJson.ofResult(shown.value().apply(result));
  }
}
