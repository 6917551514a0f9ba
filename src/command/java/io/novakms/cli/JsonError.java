package io.novakms.cli;

import io.novakms.caller.CallException;
import io.novakms.tool.RequestIds;
import io.novakms.tool.Terminal;
import java.util.Locale;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/**
 * The last line of standard error if an error ends a command that has {@code --json}. Standard
 * output stays empty, because scripts take any text there for a result.
 */
final class JsonError {
  private JsonError() {}

  /** Describes the exception that ends a command with {@code exit}. */
  static ObjectNode of(Exception failure, ExitCode exit) {
    // The message of a library's exception may quote a secret.
    String message = exit == ExitCode.INTERNAL ? exit.meaning() : failure.getMessage();
    ObjectNode error =
        Output.object()
            .put("code", code(failure, exit))
            .put("message", message.lines().map(Terminal::shown).collect(Collectors.joining("\n")));
    RequestIds.lastIn(message).ifPresent(id -> error.put("request_id", id));
    return error;
  }

  private static String code(Exception failure, ExitCode exit) {
    if (failure instanceof CallException call) {
      // A 404 that the node did not seal must not tell a script that the value is absent.
      return call.isRefusal() && exit == ExitCode.UNAVAILABLE
          ? CallException.NOT_BELIEVED
          : call.code();
    }
    return failure instanceof CommandException own
        ? own.jsonCode()
        : exit.name().toLowerCase(Locale.ROOT);
  }
}
