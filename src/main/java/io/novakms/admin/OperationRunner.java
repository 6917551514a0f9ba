package io.novakms.admin;

import io.novakms.audit.AuditEvent.Target;
import java.util.function.Function;

/** Runs an operator's operation, and reports its outcome in the way that the caller understands. */
interface OperationRunner {
  /**
   * Runs {@code work}.
   *
   * @param action the name of the audit event
   * @param target what the operation is about, or null
   * @param words summarizes the result for the audit event
   */
  <T> T run(String action, Target target, Work<T> work, Function<T, String> words);

  /** An operation, which may wait. */
  interface Work<T> {
    T run() throws InterruptedException;
  }

  /**
   * An operator's mistake. It has its own type because any other exception, including an {@link
   * IllegalArgumentException}, is a fault of this node.
   */
  final class UnfitArgument extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnfitArgument(String message) {
      super(message);
    }
  }
}
