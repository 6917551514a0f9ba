package io.novakms.cli;

import static io.novakms.tool.Checks.require;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registrar.Handover;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options and help of the {@code registry} commands that change an owner. */
final class HandoverCommands {
  private HandoverCommands() {}

  @Command(
      name = "transfer",
      description = {
        "Offer both contracts to a new owner, or give it one app.",
        "The new owner must run accept. Afterwards, run this command again with the former key: it"
            + " asks the nodes which apps that key still administers, and exits with 1 if there are any."
      },
      footer = {
        "  nova-kms registry transfer 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed --key owner.json",
        "  nova-kms registry transfer 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed --app 2",
        "  nova-kms registry transfer --cancel"
      })
  static final class Transfer extends RegistryCommand.Change {
    @Parameters(
        arity = "0..1",
        paramLabel = "ADDRESS",
        description = "The new owner's wallet or multisig.")
    private Wallet receiver;

    @Option(
        names = "--app",
        paramLabel = "ID",
        description =
            "Move only this app, at once. Its owner sets its secrets unless it has named admins.")
    private Optional<AppId> app;

    @Option(names = "--cancel", description = "Withdraw the offers that were not accepted yet.")
    private boolean cancel;

    @Override
    protected ExitCode run() {
      if (cancel) {
        require(
            app.isEmpty() && receiver == null,
            "--cancel withdraws all offers, and takes neither ADDRESS nor --app");
        return asOwner(owner -> new Handover(owner, new AdminProbe(cluster)).cancel());
      }
      require(receiver != null, "ADDRESS is needed");
      return asOwner(owner -> new Handover(owner, new AdminProbe(cluster)).transfer(receiver, app));
    }
  }

  @Command(
      name = "accept",
      description = {
        "Take over the contracts that were offered to your wallet, with the former owner's apps.",
        "Apps do not follow on the Nova platform, or in a registry that release 1.4.0 or earlier"
            + " deployed. The command then lists them with the remedy, and exits with 1."
      },
      footer = "  nova-kms registry accept --key new-owner.json")
  static final class Accept extends RegistryCommand.Change {
    @Override
    protected ExitCode run() {
      return asOwner(owner -> new Handover(owner, new AdminProbe(cluster)).accept());
    }
  }
}
