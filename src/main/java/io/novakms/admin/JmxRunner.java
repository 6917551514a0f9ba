package io.novakms.admin;

import io.novakms.audit.AuditEvent;
import io.novakms.audit.AuditEvent.Outcome;
import io.novakms.audit.AuditEvent.Target;
import io.novakms.audit.AuditLog;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs operations for JMX. Each is an audit event when it has ended. Failures become exceptions of
 * the JDK, because a console has none of this application's classes.
 */
final class JmxRunner implements OperationRunner {
  private static final System.Logger LOG = LogContext.logger("io.novakms.admin");

  private final AuditLog audit;

  JmxRunner(AuditLog audit) {
    this.audit = audit;
  }

  @Override
  public <T> T run(String action, Target target, Work<T> work, Function<T, String> words) {
    try {
      T done = work.run();
      write(action, target, Outcome.OK, words.apply(done));
      return done;
    } catch (UnfitArgument e) {
      write(action, target, Outcome.REFUSED, e.getMessage());
      throw new IllegalArgumentException(e.getMessage());
    } catch (KmsException e) {
      if (e.kind() == KmsException.Kind.INTERNAL) {
        throw fault(action, target, e);
      }
      write(action, target, Outcome.REFUSED, e.getMessage());
      throw new IllegalStateException(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      write(action, target, Outcome.FAILED, "interrupted");
      throw new IllegalStateException("it was interrupted");
    } catch (RuntimeException e) {
      throw fault(action, target, e);
    }
  }

  /** An unexpected exception: its class and message go to the log only. */
  private IllegalStateException fault(String action, Target target, RuntimeException e) {
    LOG.log(Level.ERROR, action + " failed", e);
    write(action, target, Outcome.FAILED, KmsException.Kind.INTERNAL.code());
    return new IllegalStateException("internal error; see this node's log");
  }

  private void write(String action, Target target, Outcome outcome, String detail) {
    audit.write(
        new AuditEvent(
            action,
            JmxCaller.current(),
            Optional.ofNullable(target),
            outcome,
            Optional.of(detail),
            Optional.empty()));
  }
}
