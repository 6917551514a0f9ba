package io.novakms.cli;

import static io.novakms.tool.Checks.parsed;
import static io.novakms.tool.Checks.require;

import io.novakms.cli.setup.IdentityFile;
import io.novakms.model.AppId;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registrar.NewInstance;
import io.novakms.registrar.RegisterOptions;
import io.novakms.registrar.Registrations;
import io.novakms.tool.ToolException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nova-kms registry register}: its options, and the reading of identity files. */
@Command(
    name = "register",
    description = {
      "Register nodes or instances of an app, or move them to another version.",
      "A move takes two transactions: one stops the wallet's instance, and one registers a new"
          + " one. If it is interrupted, run the same command again."
    },
    footer = {
      "  nova-kms registry register --identity node-1 node-2 node-3",
      "  nova-kms registry register --node https://kms-1.example.com",
      "  nova-kms registry register --app 2 --identity shop",
      "  nova-kms registry register --app 2 --identity shop --version v2"
    })
final class RegisterCommand extends RegistryCommand.Change {
  @Option(
      names = "--identity",
      paramLabel = "PATH",
      arity = "1..*",
      description =
          "The identity.json that init or init-app wrote, or its directory. If you name several,"
              + " those that are already registered are skipped.")
  private List<Path> identities;

  @Option(names = "--node", paramLabel = "URL", description = "A running node to ask for its keys.")
  private URI node;

  @Option(names = "--if-new", description = "Succeed if the instance is already registered.")
  private boolean ifNew;

  @Option(names = "--url", paramLabel = "URL", description = RegistryCommand.URL)
  private Optional<URI> url;

  @Option(names = "--app", paramLabel = "ID", description = RegistryCommand.APP)
  private Optional<AppId> app;

  @Option(
      names = "--version",
      paramLabel = "VERSION",
      description =
          "The version's id, or its name if that is not a number. A registered wallet moves to"
              + " it. Default: the newest, for a wallet that is not registered.")
  private Optional<String> version;

  @Option(names = "--wallet", paramLabel = "ADDRESS", description = "The instance's wallet.")
  private Optional<Wallet> instanceWallet;

  @Option(
      names = "--tee-pubkey",
      paramLabel = "HEX",
      description = "Its P-384 public key. A wallet that moves keeps its key without it.")
  private Optional<String> teePubkey;

  @Option(
      names = "--as-node",
      description =
          "State that --wallet is a node, which may fetch the master secret. --tee-pubkey needs"
              + " this or --app.")
  private boolean asNode;

  @Option(
      names = "--force",
      description =
          "Go on even if another member has the same URL, or if this adds several members to a running cluster.")
  private boolean force;

  @Override
  protected ExitCode run() {
    require(!asNode || app.isEmpty(), "--as-node can't be combined with --app");
    RegisterOptions options = new RegisterOptions(asNode, version, ifNew, force);
    if (identities != null) {
      List<NewInstance> instances = readIdentities();
      return asOwner(owner -> new Registrations(owner, app).register(instances, options));
    }
    if (node != null) {
      return asOwner(owner -> new Registrations(owner, app).registerNode(node, url, options));
    }
    Optional<TeePublicKey> key = parsed("--tee-pubkey", teePubkey, TeePublicKey::parse);
    return asOwner(
        owner -> new Registrations(owner, app).registerWallet(instanceWallet, key, url, options));
  }

  private List<NewInstance> readIdentities() {
    require(
        node == null && instanceWallet.isEmpty() && teePubkey.isEmpty(),
        "--identity can't be combined with --node, --wallet or --tee-pubkey");
    require(
        url.isEmpty() || identities.size() == 1,
        "--url is the URL of one instance, so it needs a single --identity");
    List<NewInstance> instances = new ArrayList<>();
    Map<Wallet, Path> seen = new HashMap<>();
    for (Path path : identities) {
      NewInstance instance = read(path);
      Path same = seen.put(instance.wallet(), path);
      require(
          same == null,
          same + " and " + path + " have the same wallet. Each instance needs its own keys");
      instances.add(instance);
    }
    if (instances.stream().map(instance -> instance.url().isPresent()).distinct().count() > 1) {
      throw new ToolException(
          "--identity names both nodes and instances of an app. Register them separately");
    }
    return instances;
  }

  private NewInstance read(Path path) {
    IdentityFile saved = IdentityFile.read(path);
    if (saved.url().isEmpty() && app.isEmpty()) {
      // As an instance of the KMS, it would be given the master secret.
      throw new ToolException(path + " belongs to an app, not a node. Name it with --app ID");
    }
    return new NewInstance(saved.wallet(), saved.key(), url.or(saved::url).map(URI::toString));
  }
}
