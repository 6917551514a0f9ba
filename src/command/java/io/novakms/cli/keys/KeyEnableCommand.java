package io.novakms.cli.keys;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.keys.AppLocks;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms key enable}. */
@Command(
    name = "enable",
    description = {
      "Lift your lock on a name.",
      "The command fails if another lock still disables it."
    },
    footer = "  nova-kms key enable agent-7 --app 2 --key owner.json")
final class KeyEnableCommand extends ManagerSubcommand {
  @Parameters(paramLabel = "NAME", description = "The name that was disabled.")
  private String name;

  @Option(
      names = "--others",
      description = "Also lift other wallets' locks on it. Only for the owner and operators.")
  private boolean others;

  @Override
  ExitCode run(AppRoutes routes) {
    AppLocks before = AppLocks.of(routes.call("locks/list", Output.object()));
    ObjectNode request =
        Output.object().put("name", name).put("others", others).put("revision", before.revision());
    LockReport after = new LockReport(routes.call("locks/enable", request));
    LockReport.requireNone(
        after.locks().disabling(name),
        "'" + name + "' is still disabled",
        "Each wallet can lift its lock by enabling that name. The owner or an operator can add"
            + " --others");
    String outcome = before.disabling(name).isEmpty() ? "' was not disabled." : "' is enabled.";
    return after.requireConfirmed().print(output(), List.of("'" + name + outcome));
  }
}
