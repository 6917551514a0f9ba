package io.novakms.cli;

import io.novakms.caller.CallException;
import io.novakms.model.KmsException;
import io.novakms.tool.ToolException;

/** The exit codes of {@code nova-kms}. Scripts rely on their numbers. */
public enum ExitCode {
  OK(0, "The command succeeded."),
  REFUSED(1, "A node refused the request, or a check found a problem."),
  FAILED(2, "The command was not carried out, for example because an option or file is wrong."),
  UNAVAILABLE(3, "A node or provider did not answer. A change may or may not have taken effect."),
  NOT_FOUND(4, "The key, secret or policy does not exist."),
  INTERNAL(70, "An unexpected error occurred in nova-kms."),
  /** {@code EX_IOERR} of sysexits.h. */
  OUTPUT_LOST(74, "The command ran, but its output could not be written.");

  private final int number;
  private final String meaning;

  ExitCode(int number, String meaning) {
    this.number = number;
    this.meaning = meaning;
  }

  /** Returns the code with which a command ends if it throws {@code e}. */
  public static ExitCode of(Exception e) {
    return switch (e) {
      case CommandException known -> known.code();
      case CallException call -> ofCall(call);
      case KmsException failure when failure.kind() == KmsException.Kind.UNAVAILABLE -> UNAVAILABLE;
      case ToolException _, KmsException _ -> FAILED;
      default -> INTERNAL;
    };
  }

  /** Returns the code of a command whose check has this result. */
  public static ExitCode okIf(boolean hasPassed) {
    return hasPassed ? OK : REFUSED;
  }

  private static ExitCode ofCall(CallException call) {
    if (!call.isRefusal()) {
      return UNAVAILABLE;
    }
    if (call.status() != 404) {
      return REFUSED;
    }
    // Any server can send a 404. Only the node's seal proves that there is no value.
    return call.sealed().isMissingNode() ? UNAVAILABLE : NOT_FOUND;
  }

  /** Returns the exit status of the process. */
  public int number() {
    return number;
  }

  /** Returns the sentence that the help shows for this code. */
  public String meaning() {
    return meaning;
  }
}
