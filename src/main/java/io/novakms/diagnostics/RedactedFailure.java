package io.novakms.diagnostics;

/**
 * The classes and stack traces of a failure and its causes, without their messages. The message of
 * an unexpected exception may quote the data that was being processed.
 */
public final class RedactedFailure extends Exception {
  private static final long serialVersionUID = 1L;

  /** Causes can form a cycle. */
  private static final int MAX_CAUSES = 8;

  /** Creates a copy of {@code failure} that is safe to log. */
  public RedactedFailure(Throwable failure) {
    this(failure, MAX_CAUSES);
  }

  private RedactedFailure(Throwable failure, int causes) {
    super(
        failure.getClass().getName(),
        failure.getCause() == null || causes == 0
            ? null
            : new RedactedFailure(failure.getCause(), causes - 1));
    setStackTrace(failure.getStackTrace());
  }
}
