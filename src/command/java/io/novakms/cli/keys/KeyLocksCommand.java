package io.novakms.cli.keys;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code nova-kms key locks}. */
@Command(
    name = "locks",
    description =
        "List the disabled names, minimum generations and revoked grants of an app, and who set them.",
    footer = "  nova-kms key locks --app 2 --key owner.json")
final class KeyLocksCommand extends ManagerSubcommand {
  @Override
  ExitCode run(AppRoutes routes) {
    LockReport report = new LockReport(routes.call("locks/list", Output.object()));
    List<String> lines = report.sentences();
    return report.print(output(), lines.isEmpty() ? List.of("The app has no locks.") : lines);
  }
}
