package io.novakms.cli;

/** Ends a command with a message for its user and a specific exit code. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ExitCode code;

  /** Creates one. The message says what was wrong and what to do, and contains no secret. */
  public CommandException(ExitCode code, String message) {
    super(message);
    this.code = code;
  }

  /** Returns the exit code. */
  public ExitCode code() {
    return code;
  }
}
