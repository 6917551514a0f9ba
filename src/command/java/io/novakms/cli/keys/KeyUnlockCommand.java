package io.novakms.cli.keys;

import io.novakms.cli.ExitCode;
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
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms key unlock}. */
@Command(
    name = "unlock",
    description = {
      "Lift all locks of some wallets, such as a thief's.",
      "Only the owner and operators can lift the locks of another wallet."
    },
    footer = "  nova-kms key unlock --others --app 2 --key owner.json")
final class KeyUnlockCommand extends ManagerSubcommand {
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
    AppLocks before = AppLocks.of(routes.call("locks/list", Output.object()));
    ObjectNode request = Output.object().put("revision", before.revision());
    if (whose.wallet == null) {
      request.put("others", whose.others);
    } else {
      request.put("by", whose.wallet.address());
    }
    LockReport after = new LockReport(routes.call("locks/lift", request));
    List<Lock> remaining = after.locks().all();
    LockReport.requireNone(
        remaining.stream().filter(lock -> isSelected(lock, routes.wallet())).toList(),
        "These locks were set while the command ran",
        "Remove that wallet from the app's admins, and repeat the command");
    long lifted = before.all().stream().filter(lock -> isSelected(lock, routes.wallet())).count();
    List<String> lines = new ArrayList<>();
    lines.add(
        "Lifted " + Plural.of(lifted, "lock") + (remaining.isEmpty() ? "." : ". These remain:"));
    remaining.forEach(lock -> lines.add(LockReport.describe(lock)));
    return after.requireConfirmed().print(output(), lines);
  }

  private boolean isSelected(Lock lock, Wallet own) {
    return whose.wallet == null ? !lock.by().equals(own) : lock.by().equals(whose.wallet);
  }
}
