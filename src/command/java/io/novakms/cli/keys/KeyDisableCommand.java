package io.novakms.cli.keys;

import io.novakms.caller.CallException;
import io.novakms.cli.AppRoutes;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.KeyUseText;
import io.novakms.cli.Output;
import io.novakms.keys.AppLocks;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms key disable}. */
@Command(
    name = "disable",
    description = {
      "Make every node refuse to derive or sign under a name.",
      "It covers NAME and NAME:..., with any policy and generation. Your wallet must be an admin of"
          + " the app, its owner or an operator. NAME is always locked, but the command then fails if"
          + " 'key list' shows no such key."
    },
    footer = "  nova-kms key disable agent-7 --app 2 --key owner.json")
final class KeyDisableCommand extends ManagerSubcommand {
  private static final String LIMITS =
      "This does not stop keys that were already fetched, signatures that were already made, a"
          + " secret of this name, or the Capsule runtime's stored wallet.";

  /** The kinds of listed names that a lock covers. */
  private static final List<String> KINDS = List.of("signing", "public_key", "derived");

  @Parameters(paramLabel = "NAME", description = "A signing key's name, or a derived key's path.")
  private String name;

  @Option(names = "--unused", description = "Succeed even if 'key list' does not show the key.")
  private boolean isUnused;

  @Override
  ExitCode run(AppRoutes routes) {
    LockReport report =
        new LockReport(routes.call("locks/disable", Output.object().put("name", name)));
    try {
      if (!isUnused) {
        requireListed(routes, report.locks());
      }
    } catch (CommandException e) {
      if (report.isConfirmed()) {
        throw e;
      }
      // The missing members decide the exit code, because they may be the ones that know the key.
      progress(e.getMessage() + ".");
    }
    String outcome = "Every member now refuses to derive or sign under '%1$s' and '%1$s:...'.";
    return report.print(output(), List.of(outcome.formatted(name), LIMITS));
  }

  /** A misspelled name is disabled like any other, while the key that was meant keeps working. */
  private void requireListed(AppRoutes routes, AppLocks locks) {
    JsonNode list;
    try {
      list = routes.call("keys/list");
    } catch (CallException e) {
      throw CommandException.unavailable(
          ("'" + name + "' is now locked, but 'nova-kms key list' failed, so the name may be")
              + " misspelled. Repeat this command, or add --unused if you are sure of the name");
    }
    List<JsonNode> rows = list.path("keys").valueStream().toList();
    if (rows.stream().anyMatch(row -> !isSecret(row) && isMeant(nameOf(row), locks))) {
      return;
    }
    String remedy =
        rows.stream().anyMatch(row -> isSecret(row) && nameOf(row).equals(name))
            ? "It shows a secret, which stays readable. Delete that with 'nova-kms secret delete %s --app %s'"
                .formatted(name, routes.app())
            : "If the name is misspelled, the key that you meant still works";
    if (!new KeyUseText(list).hasNoGap() || KINDS.stream().anyMatch(list.path("cut")::has)) {
      throw CommandException.unavailable(
          ("'" + name + "' is now locked, but 'nova-kms key list' is incomplete, so the name")
              + (" cannot be checked. " + remedy + ". Otherwise add --unused"));
    }
    throw new CommandException(
        ExitCode.NOT_FOUND,
        ("'" + name + "' is now locked, but 'nova-kms key list' shows no signing or derived key")
            + (" with this name. " + remedy + ". Lift this lock with 'nova-kms key enable', or")
            + " add --unused for a key that the app has not used");
  }

  /** The list has paths without their contexts. */
  private boolean isMeant(String listed, AppLocks locks) {
    return name.startsWith(listed + ":")
        || locks.disabling(listed).stream().anyMatch(lock -> lock.name().equals(name));
  }

  private static boolean isSecret(JsonNode row) {
    return row.path("kind").asString("").equals("secret");
  }

  private static String nameOf(JsonNode row) {
    return row.path("name").asString("");
  }
}
