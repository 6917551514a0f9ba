package io.novakms.cli.keys;

import io.novakms.cli.AppRoutes;
import io.novakms.cli.ExitCode;
import io.novakms.cli.KeyUseText;
import io.novakms.cli.Output;
import io.novakms.keys.AppLocks;
import io.novakms.keys.Lock;
import io.novakms.model.Plural;
import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The group {@code nova-kms key}, and its subcommands that list keys and locks or lift locks. */
@Command(
    name = "key",
    description = "Manage an app's keys, and fetch and verify their proofs.",
    subcommands = {
      KeyCommand.Listing.class,
      KeyDisableCommand.class,
      KeyCommand.Enable.class,
      KeyMinGenerationCommand.class,
      KeyCommand.Locks.class,
      KeyCommand.Unlock.class,
      KeyShowCommand.class,
      KeyVerifyCommand.class
    },
    footer = {
      "  nova-kms key show treasury --app 2 --json > proof.json",
      "  nova-kms key verify proof.json --app 2"
    })
public final class KeyCommand {

  @Command(
      name = "list",
      description = {
        "List an app's keys, secrets and grants with their state and last use, and the last use of each"
            + " generation.",
        "Times are the start of an hour. If use may be missing up to now, for example because a"
            + " member is down, the command prints what is known and exits with 3."
      },
      footer = "  nova-kms key list --app 2 --key owner.json")
  static final class Listing extends ManagerSubcommand {
    @Override
    ExitCode run(AppRoutes routes) {
      JsonNode list = routes.call("keys/list");
      output().result(list, () -> KeyTable.print(list, output()));
      return new KeyUseText(list).isComplete() ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }
  }

  @Command(
      name = "enable",
      description = {
        "Lift your lock on a name.",
        "The command fails if another lock still disables it."
      },
      footer = "  nova-kms key enable agent-7 --app 2 --key owner.json")
  static final class Enable extends ManagerSubcommand {
    @Parameters(paramLabel = "NAME", description = "The name that was disabled.")
    private String name;

    @Option(
        names = "--others",
        description = "Also lift other wallets' locks on it. Only for the owner and operators.")
    private boolean others;

    @Override
    ExitCode run(AppRoutes routes) {
      AppLocks before = AppLocks.of(routes.call("locks/list"));
      ObjectNode request =
          Output.object()
              .put("name", name)
              .put("others", others)
              .put("revision", before.revision());
      LockReport after = new LockReport(routes.call("locks/enable", request));
      LockReport.requireNone(
          after.locks().disabling(name),
          "'" + name + "' is still disabled",
          "Each wallet can lift its lock by enabling that name. The owner or an operator can add"
              + " --others");
      String outcome = before.disabling(name).isEmpty() ? "' was not disabled." : "' is enabled.";
      return after.print(output(), List.of("'" + name + outcome));
    }
  }

  @Command(
      name = "locks",
      description =
          "List the disabled names, minimum generations and revoked grants of an app, and who set them.",
      footer = "  nova-kms key locks --app 2 --key owner.json")
  static final class Locks extends ManagerSubcommand {
    @Override
    ExitCode run(AppRoutes routes) {
      LockReport report = new LockReport(routes.call("locks/list"));
      List<String> lines = report.sentences();
      output().result(report.json(), lines.isEmpty() ? List.of("The app has no locks.") : lines);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "unlock",
      description = {
        "Lift all locks of some wallets, such as a thief's.",
        "Only the owner and operators can lift the locks of another wallet."
      },
      footer = "  nova-kms key unlock --others --app 2 --key owner.json")
  static final class Unlock extends ManagerSubcommand {
    @ArgGroup(multiplicity = "1")
    private Whose whose;

    /** Exactly one of these is given. */
    static final class Whose {
      @Option(names = "--by", paramLabel = "WALLET", description = "The locks of this wallet.")
      private Wallet wallet;

      @Option(names = "--others", description = "The locks of all wallets but yours.")
      private boolean others;
    }

    @Override
    ExitCode run(AppRoutes routes) {
      AppLocks before = AppLocks.of(routes.call("locks/list"));
      ObjectNode request = Output.object().put("revision", before.revision());
      if (whose.wallet == null) {
        request.put("others", whose.others);
      } else {
        request.put("by", whose.wallet.address());
      }
      LockReport after = new LockReport(routes.call("locks/lift", request));
      Wallet own = routes.caller().keys().wallet();
      List<Lock> remaining = after.locks().all();
      LockReport.requireNone(
          remaining.stream().filter(lock -> isSelected(lock, own)).toList(),
          "These locks were set while the command ran",
          "Remove that wallet from the app's admins, and repeat the command");
      long lifted = before.all().stream().filter(lock -> isSelected(lock, own)).count();
      List<String> lines = new ArrayList<>();
      lines.add(
          "Lifted " + Plural.of(lifted, "lock") + (remaining.isEmpty() ? "." : ". These remain:"));
      remaining.forEach(lock -> lines.add(LockReport.describe(lock)));
      return after.print(output(), lines);
    }

    private boolean isSelected(Lock lock, Wallet own) {
      return whose.wallet == null ? !lock.by().equals(own) : lock.by().equals(whose.wallet);
    }
  }
}
