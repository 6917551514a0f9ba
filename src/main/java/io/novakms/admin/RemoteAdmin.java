package io.novakms.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.util.function.Function;
import javax.management.ReflectionException;

/**
 * Offers the attributes and operations of the JMX bean as JSON, for operators who cannot reach JMX.
 * The caller has authenticated the operator, and writes the audit event.
 */
@Dependent
public class RemoteAdmin {
  private final NodeObserver observer;
  private final NodeOperations operations;
  private final KmsConfig config;
  private final Custody custody;

  /** Offers the bean of the node with these parts. */
  @Inject
  public RemoteAdmin(
      NodeObserver observer, NodeOperations operations, KmsConfig config, Custody custody) {
    this.observer = observer;
    this.operations = operations;
    this.config = config;
    this.custody = custody;
  }

  /** Returns every attribute. */
  public ObjectNode status() {
    OpenBean<NodeSnapshot> bean = NodeBean.of(observer, operations, config, custody);
    return OpenJson.ofAttributes(bean.getAttributes(OpenJson.attributeNames(bean.getMBeanInfo())));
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
    NodeOperations reporting = operations.runBy(new RequestRunner(about, done));
    try {
      return OpenJson.ofResult(
          NodeBean.of(observer, reporting, config, custody)
              .invoke(operation.jmxName().orElseThrow(), operation.arguments(request), null));
    } catch (ReflectionException e) {
      throw new IllegalStateException("the bean lacks the operation " + operation, e);
    }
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

  private record RequestRunner(Consumer<Target> about, Consumer<String> done)
      implements OperationRunner {
    @Override
    public <T> T run(String action, Target target, Work<T> work, Function<T, String> words) {
      if (target != null) {
        about.accept(target);
      }
      try {
        T result = work.run();
        done.accept(words.apply(result));
        return result;
      } catch (UnfitArgument e) {
        throw new KmsException(Kind.BAD_REQUEST, e.getMessage(), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new KmsException(Kind.UNAVAILABLE, "the operation was interrupted", e);
      }
    }
  }
}
