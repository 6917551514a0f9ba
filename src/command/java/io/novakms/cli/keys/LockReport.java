package io.novakms.cli.keys;

import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.KeyUseText;
import io.novakms.cli.Output;
import io.novakms.keys.AppLocks;
import io.novakms.keys.Lock;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A node's response about an app's locks. */
record LockReport(JsonNode json) {
  AppLocks locks() {
    return AppLocks.of(json);
  }

  /** Returns one sentence that says who set {@code lock}, and when. */
  static String describe(Lock lock) {
    String what =
        lock instanceof Lock.Disabled disabled
            ? " disabled '" + disabled.name() + "'"
            : " set the minimum generation " + ((Lock.Minimum) lock).generation();
    return lock.by() + what + " at " + lock.at().truncatedTo(ChronoUnit.SECONDS) + ".";
  }

  /** Returns one sentence for each lock, and for each revocation of grants. */
  List<String> sentences() {
    return Stream.concat(
            locks().all().stream().map(LockReport::describe),
            json.path("revoked").valueStream().map(LockReport::revocation))
        .toList();
  }

  private static String revocation(JsonNode revoked) {
    String name = revoked.path("grant").asString("");
    return "%s revoked %s at %s."
        .formatted(
            revoked.path("by").asString(""),
            name.equals("*") ? "all grants" : "the grants named '" + name + "'",
            KeyUseText.time(revoked.path("at_ms")));
  }

  /** Returns whether every member has confirmed the change. */
  boolean isConfirmed() {
    return json.path("pending").isEmpty();
  }

  /** Ends the command unless every member has confirmed the change. */
  void requireConfirmed() {
    if (!isConfirmed()) {
      throw new CommandException(
          ExitCode.UNAVAILABLE,
          "members_pending",
          "The change is stored, but these members have not confirmed it, and may not follow it"
              + " yet: "
              + Json.joined(json.path("pending"))
              + ". Bring them back or remove them ('nova-kms cluster status'), and repeat this"
              + " command");
    }
  }

  /** Ends the command if {@code remaining} locks prevent what the user asked for. */
  static void requireNone(List<? extends Lock> remaining, String problem, String remedy) {
    if (!remaining.isEmpty()) {
      throw new CommandException(
          ExitCode.REFUSED,
          "still_locked",
          remaining.stream()
              .map(LockReport::describe)
              .collect(Collectors.joining("\n", problem + ":\n", "\n" + remedy)));
    }
  }

  /** Ends the command unless every member has confirmed the change, and otherwise prints it. */
  ExitCode print(Output output, List<String> lines) {
    requireConfirmed();
    output.result(json, lines);
    return ExitCode.OK;
  }
}
