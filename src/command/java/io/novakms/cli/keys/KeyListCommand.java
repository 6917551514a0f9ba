package io.novakms.cli.keys;

import io.novakms.cli.ExitCode;
import io.novakms.cli.KeyUseText;
import io.novakms.cli.Output;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms key list}. */
@Command(
    name = "list",
    description = {
      "List an app's keys, secrets and grants with their state and last use, and the last use of each"
          + " generation.",
      "Times are the start of an hour. If use may be missing up to now, for example because a"
          + " member is down, the command prints what is known and exits with 3."
    },
    footer = "  nova-kms key list --app 2 --key owner.json")
final class KeyListCommand extends ManagerSubcommand {
  @Override
  ExitCode run(AppRoutes routes) {
    JsonNode list = routes.call("keys/list", Output.object());
    output().result(list, () -> KeyTable.print(list, output()));
    return new KeyUseText(list).isComplete() ? ExitCode.OK : ExitCode.UNAVAILABLE;
  }
}
