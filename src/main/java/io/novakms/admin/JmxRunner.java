package io.novakms.admin;

import io.novakms.audit.AuditEvent;
import io.novakms.audit.AuditEvent.Outcome;
import io.novakms.audit.AuditEvent.Target;
import io.novakms.audit.AuditLog;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs operations for JMX. Each is an audit event when it has ended. Failures become exceptions of
 * the JDK, because a console has none of this application's classes.
 */
@Dependent
record JmxRunner(Operations operations, AuditLog audit) {
  private static final System.Logger LOG = LogContext.logger("io.novakms.admin");

  private record Call(String action, Optional<Target> target, Supplier<Duration> elapsed) {}

  @Inject
  JmxRunner {}

  /** Adds every operation that JMX offers to {@code bean}, and returns it. */
  OpenBean<?> addTo(OpenBean<?> bean) {
    for (AdminOperation operation : AdminOperation.values()) {
      if (operation.jmxName().isPresent()) {
        Action<?> work = operations.actionOf(operation);
        bean.operation(operation.info(work.result()), given -> run(operation, work, given));
      }
    }
    return bean;
  }

  /** Runs {@code work}, writes the audit event, and returns a value of an open type. */
  private Object run(AdminOperation operation, Action<?> work, Object[] arguments) {
    Arguments given = Arguments.ofJmx(operation.parameters(), arguments);
    Call call = new Call(operation.event(), given.target(), audit.stopwatch());
    try {
      return work.run(given, detail -> write(call, Outcome.OK, detail));
    } catch (UnfitArgument e) {
      write(call, Outcome.REFUSED, e.getMessage());
      throw new IllegalArgumentException(e.getMessage());
    } catch (KmsException e) {
      if (e.kind() == KmsException.Kind.INTERNAL) {
        throw fault(call, e);
      }
      write(call, Outcome.REFUSED, e.getMessage());
      throw new IllegalStateException(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      write(call, Outcome.FAILED, "interrupted");
      throw new IllegalStateException("it was interrupted");
    } catch (RuntimeException e) {
      throw fault(call, e);
    }
  }

  /** An unexpected exception: its class and message go to the log only. */
  private IllegalStateException fault(Call call, RuntimeException e) {
    LOG.log(Level.ERROR, call.action() + " failed", e);
    write(call, Outcome.FAILED, KmsException.Kind.INTERNAL.code());
    return new IllegalStateException("internal error; see this node's log");
  }

  private void write(Call call, Outcome outcome, String detail) {
    audit.write(
        new AuditEvent(
                call.action(),
                JmxCaller.current(),
                call.target(),
                outcome,
                Optional.of(detail),
                Optional.empty())
            .taking(call.elapsed().get()));
  }
}
