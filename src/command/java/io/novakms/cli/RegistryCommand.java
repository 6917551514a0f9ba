package io.novakms.cli;

import static io.novakms.tool.Checks.parsed;

import io.novakms.config.TypedAddress;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registrar.AppBinding;
import io.novakms.registrar.AppCatalog;
import io.novakms.registrar.Deployment;
import io.novakms.registrar.Ether;
import io.novakms.registrar.Handover;
import io.novakms.registrar.HashReset;
import io.novakms.registrar.Owner;
import io.novakms.registrar.Registrations;
import io.novakms.tool.Measurements;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.Terminal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nova-kms registry}: the options and help of the package {@code registrar}. */
@Command(
    name = "registry",
    description = {
      "Deploy the contracts, and register nodes and apps.",
      "A change is shown and confirmed before it is sent. Without --key, its transaction is"
          + " printed for a hardware wallet or a multisig. Only deploy and import need a key."
    },
    subcommands = {
      RegistryCommand.NewKey.class,
      RegistryCommand.Deploy.class,
      RegistryCommand.SetApp.class,
      RegistryCommand.Enroll.class,
      RegisterCommand.class,
      RegistryCommand.Update.class,
      RegistryCommand.Remove.class,
      RegistryStatusCommands.Revoke.class,
      RegistryStatusCommands.Deprecate.class,
      RegistryStatusCommands.Reinstate.class,
      RegistryCommand.Listing.class,
      RegistryCommand.Apps.class,
      RegistryImportCommand.class,
      RegistryCommand.Fund.class,
      RegistryCommand.ResetHash.class,
      HandoverCommands.Transfer.class,
      HandoverCommands.Accept.class
    },
    footer = "  nova-kms registry list --settings cluster.env")
final class RegistryCommand {
  static final String APP = "The app's id. Default: the KMS's own app.";
  static final String URL = "The URL at which others reach the node. Default: --node.";
  static final String FORCE = "Go on even if another member has the same URL.";
  private static final String UNLINKED =
      "Accept an app whose dappContract is not this KMSRegistry. Check its id carefully.";

  /** An operation on the cluster's contracts. */
  abstract static class Operation extends Subcommand {
    @Mixin ClusterOptions cluster;

    /** Opens the chain. An operation that only reads has no key, and so asks for no password. */
    Owner openOwner() {
      Terminal terminal = ownerTerminal(() -> new char[0], false);
      return new Owner(
          terminal, cluster.settings(), cluster.authorities(), Optional.empty(), Optional.empty());
    }

    /** Does {@code work}, and prints its result for programs. */
    final ExitCode asOwner(Consumer<Owner> work) {
      try (Owner owner = openOwner()) {
        work.accept(owner);
        owner.saveBatch();
        output().result(owner.result(), () -> {});
        return ExitCode.okIf(!Handover.isUnfinished(owner.result()));
      }
    }
  }

  /** An operation that sends transactions. */
  abstract static class Sending extends Operation {
    @Mixin WalletOptions wallet;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    Owner openOwner() {
      return openOwner(wallet.file(), Optional.empty());
    }

    final Owner openOwner(Optional<Path> key, Optional<Path> safeBatch) {
      Terminal terminal =
          ownerTerminal(() -> wallet.password(WalletOptions.PASSWORD_VARIABLE), yes);
      return new Owner(terminal, cluster.settings(), cluster.authorities(), key, safeBatch);
    }
  }

  /** An operation whose transactions another wallet can send. */
  abstract static class Change extends Sending {
    @Option(
        names = "--safe-batch",
        paramLabel = "FILE",
        description =
            "Send nothing, and write a new file that Safe's Transaction Builder imports."
                + " NOVA_KMS_KEY_FILE is ignored.")
    private Optional<Path> safeBatch;

    @Override
    final Owner openOwner() {
      return openOwner(safeBatch.isEmpty() ? wallet.file() : wallet.typedFile(), safeBatch);
    }
  }

  @Command(
      name = "new-key",
      description = "Create an encrypted Ethereum key store, and print its address.",
      footer = "  nova-kms registry new-key owner.json")
  static final class NewKey extends Subcommand {
    @Parameters(paramLabel = "FILE", description = "The file to create.")
    private Path file;

    @Option(
        names = "--password-file",
        paramLabel = "FILE",
        description =
            "A file with the password, or - for standard input. Default: KMS_OWNER_PASSWORD, else"
                + " a prompt.")
    private Optional<Path> passwordFile;

    @Override
    protected ExitCode run() {
      char[] password = input().newPassword(passwordFile, WalletOptions.PASSWORD_VARIABLE);
      Wallet wallet = new OwnerKeyFile(file, CryptoProviders.available()).create(password).wallet();
      output().report().println(wallet);
      output().result(Output.object().put("wallet", wallet.address()), () -> {});
      return ExitCode.OK;
    }
  }

  @Command(
      name = "deploy",
      description = {
        "Deploy the contracts, and write the cluster's settings file.",
        "If it is interrupted, run the same command again to continue."
      },
      footer = {
        "  nova-kms registry deploy --rpc https://rpc.example.org --settings cluster.env --key"
            + " owner.json",
        "  nova-kms registry deploy --rpc https://rpc.example.org --app-registry 0x0f68...4cc8"
            + " --settings cluster.env --key owner.json"
      })
  static final class Deploy extends Sending {

    @Option(
        names = "--app-registry",
        paramLabel = "ADDRESS",
        description = "Deploy only KMSRegistry, beside this existing registry.")
    private Optional<Wallet> registry;

    @Option(
        names = "--app",
        paramLabel = "ID",
        description = "The KMS's app in that registry. Without it, run set-app afterwards.")
    private Optional<AppId> app;

    @Option(names = "--unlinked", description = UNLINKED)
    private boolean unlinked;

    @Override
    protected ExitCode run() {
      Path file = cluster.newFile();
      return asOwner(owner -> new Deployment(owner, file, registry, app, unlinked).run());
    }
  }

  @Command(
      name = "set-app",
      description = "Bind a KMSRegistry that was deployed without --app to its app, permanently.",
      footer = "  nova-kms registry set-app 49 --settings cluster.env --key owner.json")
  static final class SetApp extends Change {
    @Parameters(paramLabel = "ID", description = "The KMS's app.")
    private AppId app;

    @Option(names = "--unlinked", description = UNLINKED)
    private boolean unlinked;

    @Override
    protected ExitCode run() {
      return asOwner(owner -> new AppBinding(owner, unlinked).run(app, cluster.file()));
    }
  }

  @Command(
      name = "enroll",
      description = "Enroll a version of the KMS, of another app, or of a new app.",
      footer = {
        "  nova-kms registry enroll 1.1.0 --measurement build-output.json",
        "  nova-kms registry enroll shop --new-app"
      })
  static final class Enroll extends Change {
    @Parameters(paramLabel = "NAME", description = "The version's name.")
    private String name;

    @Option(
        names = "--measurement",
        paramLabel = "PCRS",
        description =
            "The enclave image: PCR 0, 1 and 2 in hex, the output of capsule-cli build or a file"
                + " with it, or the keccak256 of the three PCRs.")
    private Optional<String> measurement;

    @Option(names = "--app", paramLabel = "ID", description = APP)
    private Optional<AppId> app;

    @Option(
        names = "--new-app",
        description =
            "Register a new app with this name first. Without a key, run the command again once the"
                + " app exists, to enroll its version.")
    private boolean newApp;

    @Option(names = "--force", description = "Create the new app even if another has its name.")
    private boolean force;

    @Override
    protected ExitCode run() {
      Optional<byte[]> image = parsed("--measurement", measurement, Measurements::codeMeasurement);
      return asOwner(owner -> new Registrations(owner, app).enroll(name, image, newApp, force));
    }
  }

  @Command(
      name = "update",
      description = "Update a node's record with its current URL and key.",
      footer = "  nova-kms registry update --node https://kms-1.example.com")
  static final class Update extends Change {
    @Option(names = "--node", paramLabel = "URL", required = true, description = "The node.")
    private URI node;

    @Option(names = "--url", paramLabel = "URL", description = URL)
    private Optional<URI> url;

    @Option(names = "--force", description = FORCE)
    private boolean force;

    @Override
    protected ExitCode run() {
      return asOwner(owner -> new Registrations(owner, Optional.empty()).update(node, url, force));
    }
  }

  @Command(
      name = "remove",
      description = "Stop an instance in the registry. A removed node closes within one tick.",
      footer = "  nova-kms registry remove 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed")
  static final class Remove extends Change {
    @Parameters(paramLabel = "WALLET", description = "The instance's wallet.")
    private Wallet instance;

    @Override
    protected ExitCode run() {
      return asOwner(owner -> new Registrations(owner, Optional.empty()).remove(instance));
    }
  }

  @Command(
      name = "reset-hash",
      description = {
        "Clear the master secret's hash, if a runbook says so.",
        "All nodes close until one of them sets a hash. To rotate the secret, use rotate commit."
      },
      footer = "  nova-kms registry reset-hash --key owner.json")
  static final class ResetHash extends Change {
    @Override
    protected ExitCode run() {
      return asOwner(owner -> new HashReset(owner).withoutRotation());
    }
  }

  @Command(
      name = "list",
      description = "Show the contracts and all instances of an app.",
      footer = {"  nova-kms registry list", "  nova-kms registry list --app 2 --json"})
  static final class Listing extends Operation {
    @Option(names = "--app", paramLabel = "ID", description = APP)
    private Optional<AppId> app;

    @Override
    protected ExitCode run() {
      return asOwner(owner -> new Registrations(owner, app).list());
    }
  }

  @Command(
      name = "apps",
      description = {
        "Show every app with its versions and instances.",
        "With --json, it includes the instances' keys, and is the input of import."
      },
      footer = {"  nova-kms registry apps", "  nova-kms registry apps --json > apps.json"})
  static final class Apps extends Operation {
    @Option(names = "--app", paramLabel = "ID", description = "Show only this app.")
    private Optional<AppId> app;

    @Override
    protected ExitCode run() {
      return asOwner(owner -> new AppCatalog(owner).run(app));
    }
  }

  @Command(
      name = "fund",
      description = "Send ether. A node needs some to publish the master secret's hash.",
      footer = "  nova-kms registry fund all 0.05")
  static final class Fund extends Change {
    @Parameters(
        index = "0",
        paramLabel = "WALLET",
        description = "The recipient, or 'all' for every active instance.")
    private String recipient;

    @Parameters(index = "1", paramLabel = "AMOUNT", description = "Ether, such as 0.05, or 20gwei.")
    private String amount;

    @Option(names = "--app", paramLabel = "ID", description = APP)
    private Optional<AppId> app;

    @Override
    protected ExitCode run() {
      BigInteger wei = Ether.parse(amount);
      Optional<String> named = Optional.of(recipient).filter(text -> !text.equals("all"));
      Optional<Wallet> receiver =
          parsed(recipient + " is not an address", () -> named.map(TypedAddress::parse));
      return asOwner(owner -> new Registrations(owner, app).fund(receiver, wei));
    }
  }
}
