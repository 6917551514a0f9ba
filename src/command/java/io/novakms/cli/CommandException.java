package io.novakms.cli;

import java.util.Locale;

/** Ends a command with a message for its user and a specific exit code. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ExitCode code;
  private final String jsonCode;

  /** Creates one. The message says what was wrong and what to do, and contains no secret. */
  public CommandException(ExitCode code, String message) {
    this(code, code.name().toLowerCase(Locale.ROOT), message);
  }

  /** Creates one that scripts can tell from others with the same exit code by {@code jsonCode}. */
  public CommandException(ExitCode code, String jsonCode, String message) {
    super(message);
    this.jsonCode = jsonCode;
    this.code = code;
  }

  /** Returns a failure with the code {@link ExitCode#REFUSED}. */
  public static CommandException refused(String message) {
    return new CommandException(ExitCode.REFUSED, message);
  }

  /** Returns a failure with the code {@link ExitCode#UNAVAILABLE}. */
  public static CommandException unavailable(String message) {
    return new CommandException(ExitCode.UNAVAILABLE, message);
  }

  /** Returns the exit code. */
  public ExitCode code() {
    return code;
  }

  String jsonCode() {
    return jsonCode;
  }

  /** Refuses a list that the node could not confirm, because a missing name would look absent. */
  public static void requireCompleteList(boolean isComplete) {
    if (!isComplete) {
      throw unavailable(
          "The node could not confirm that the list is complete. Try again, or accept the node's own list with --no-consistent");
    }
  }
}
