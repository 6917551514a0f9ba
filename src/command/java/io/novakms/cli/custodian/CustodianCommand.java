package io.novakms.cli.custodian;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Shell;
import io.novakms.cli.Subcommand;
import io.novakms.crypto.CryptoProviders;
import io.novakms.custodian.CustodianKey;
import io.novakms.custodian.KeyFile;
import io.novakms.custodian.PrivateKeys;
import io.novakms.model.Custodian;
import io.novakms.registry.VersionListing;
import io.novakms.secret.custody.CustodyEntry;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.Purpose;
import io.novakms.tee.TeeIdentity;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.NodeClient;
import io.novakms.tool.ToolException;
import io.novakms.tool.UnnamedImage;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nova-kms custodian}. */
@Command(
    name = "custodian",
    description = "Hold a share of the master secret, and give it to a cluster that lost it.",
    subcommands = {
      CustodianCommand.NewKey.class,
      CustodianCommand.Fingerprint.class,
      CustodianCommand.Look.class,
      CustodianCommand.Check.class,
      CustodianCommand.Attest.class,
      CustodianCommand.Give.class
    },
    footer = "  nova-kms custodian check custody.json --key anna.pem")
public final class CustodianCommand {
  private static final String FILE = "The custody file, from a node's /custody/copy.";
  private static final String KEY = "Your key file, from new-key.";
  private static final String RPC = "A JSON-RPC provider of the chain that you trust.";
  static final String CA =
      "Certificate authorities to trust besides Java's, in PEM. Default: KMS_CA_FILE.";

  static ClusterSettings readSettings(Shell shell) {
    return ClusterSettings.of(
        shell.path("NOVA_KMS_SETTINGS"), Optional.empty(), shell.environment());
  }

  /** An operation that shows facts as it finds them. */
  abstract static class Operation extends Subcommand {
    /** Returns false if the node refused or proved nothing. */
    abstract boolean run(Report report);

    @Override
    protected final ExitCode run() {
      Report report = new Report(output().report());
      boolean succeeded = run(report);
      output().result(report.json().put("ok", succeeded), () -> {});
      return ExitCode.okIf(succeeded);
    }
  }

  /** An operation that needs the password of a key file. */
  abstract static class WithPassword extends Operation {
    static final String VARIABLE = "KMS_CUSTODIAN_PASSWORD";

    @Option(
        names = "--password-file",
        paramLabel = "FILE",
        description =
            "A file with the key's password, or - for standard input. Default:"
                + " KMS_CUSTODIAN_PASSWORD, else a prompt.")
    Optional<Path> passwordFile;

    final CustodianKey open(Path keyFile) {
      CryptoProviders crypto = CryptoProviders.available();
      char[] password = input().password(passwordFile, VARIABLE);
      return new KeyFile(keyFile, crypto).read(password).custodian(crypto);
    }
  }

  @Command(
      name = "new-key",
      description = "Create a custodian's key, and print its entry for KMS_CUSTODIANS.",
      footer = "  nova-kms custodian new-key anna anna.pem")
  static final class NewKey extends WithPassword {
    @Parameters(index = "0", paramLabel = "NAME", description = "Your name in the custody file.")
    private String name;

    @Parameters(index = "1", paramLabel = "KEYFILE", description = "The file to create.")
    private Path file;

    @Option(
        names = "--extend",
        paramLabel = "KEYFILE",
        description =
            "Add the hybrid key to a copy of this former key, under its password. Nodes that list the new entry then still accept shares from former custody files.")
    private Optional<Path> former;

    @Override
    boolean run(Report report) {
      if (!Custodian.isName(name)) {
        throw new ToolException("a custodian's name must be " + Custodian.NAMES);
      }
      CryptoProviders crypto = CryptoProviders.available();
      char[] password =
          former.isPresent()
              ? input().password(passwordFile, VARIABLE)
              : input().newPassword(passwordFile, VARIABLE);
      PrivateKeys base =
          former
              .map(path -> new KeyFile(path, crypto).read(password))
              .orElseGet(() -> PrivateKeys.generate(crypto));
      if (base.hybrid().isPresent()) {
        throw new ToolException(former.orElseThrow() + " already has a hybrid key: keep using it");
      }
      PrivateKeys keys = base.extended(crypto);
      new KeyFile(file, crypto).create(keys, password);
      Custodian custodian = keys.custodian(crypto).named(name);
      output().report().println(custodian);
      progress("The key's fingerprint is " + Fingerprints.describe(custodian) + ".");
      report
          .json()
          .put("custodian", custodian.toString())
          .put("fingerprint", custodian.fingerprint());
      return true;
    }
  }

  @Command(
      name = "fingerprint",
      description = "Show the fingerprints of custodians' keys, to compare them with their owners.",
      footer = "  nova-kms custodian fingerprint custodians.txt")
  static final class Fingerprint extends Operation {
    @Parameters(paramLabel = "FILE", description = "A file with the lines that new-key printed.")
    private Path file;

    @Override
    boolean run(Report report) {
      Fingerprints.show(file, report);
      return true;
    }
  }

  @Command(
      name = "look",
      description = "Show a custody file and, with --rpc, what the chain says about it.",
      footer = "  nova-kms custodian look custody.json --rpc https://rpc.example.org")
  static final class Look extends Operation {
    @Parameters(paramLabel = "FILE", description = FILE)
    private Path file;

    @Option(names = "--rpc", paramLabel = "URL", description = RPC)
    private Optional<URI> rpc;

    @Option(names = "--ca", paramLabel = "FILE", description = CA)
    private Optional<Path> authorities;

    @Override
    boolean run(Report report) {
      CustodyFile custody = SavedCopy.read(file).file();
      Optional<Registry> registry =
          rpc.map(url -> Registry.read(custody.cluster(), url, authorities()));
      report.file(custody, registry);
      registry
          .flatMap(read -> read.objectionTo(custody.cluster()))
          .ifPresent(why -> report.line("warning", why));
      report.settings(custody);
      return true;
    }

    private Optional<Path> authorities() {
      return authorities.or(() -> readSettings(shell()).authorities());
    }
  }

  @Command(
      name = "check",
      description = "Check that your share opens and matches the custody file.",
      footer = "  nova-kms custodian check custody.json --key anna.pem")
  static final class Check extends WithPassword {
    @Parameters(paramLabel = "FILE", description = FILE)
    private Path file;

    @Option(names = "--key", paramLabel = "KEYFILE", required = true, description = KEY)
    private Path key;

    @Override
    boolean run(Report report) {
      CustodyFile custody = SavedCopy.read(file).file();
      CustodianKey keys = open(key);
      CustodyEntry entry = keys.entryIn(custody);
      keys.open(custody).destroy();
      report.line(
          "share " + entry.index(), "of " + entry.custodian().name() + " opens, and is right");
      Custodian own = keys.named(entry.custodian().name());
      report.line("", "your key's fingerprint is " + Fingerprints.describe(own));
      if (!own.equals(entry.custodian())) {
        report.line(
            "warning", "this file does not use your hybrid key, so only P-384 protects the share");
      }
      return true;
    }
  }

  @Command(
      name = "attest",
      description =
          "Have a node prove which image runs in its enclave, and which generated its secret.",
      footer = "  nova-kms custodian attest --node https://kms-1.example.com")
  static final class Attest extends Operation {
    @Mixin private NodeOptions node;

    @Override
    boolean run(Report report) {
      ImageProof image = node.imageProof(report);
      OriginProof origin = node.originProof(image);
      NodeClient client = node.client();
      TeeIdentity reported = client.status();
      report.line("node", reported.wallet());
      report.line("teePubkey", reported.publicKey().hex());
      return image.show(client, reported).isPresent()
          && origin.showServedBy(client, reported.wallet());
    }
  }

  @Command(
      name = "give",
      description = "Give your share to a node that lost the master secret.",
      footer = {
        "  nova-kms custodian give custody.json --key anna.pem --node https://kms-1.example.com \\",
        "      --rpc https://rpc.example.org --measurement measurement.txt --rehearse"
      })
  static final class Give extends WithPassword {
    @Parameters(paramLabel = "FILE", description = FILE)
    private Path file;

    @Option(names = "--key", paramLabel = "KEYFILE", required = true, description = KEY)
    private Path key;

    @Mixin private NodeOptions node;

    @Option(names = "--rpc", paramLabel = "URL", required = true, description = RPC)
    private URI rpc;

    @Option(
        names = "--moved-to",
        paramLabel = "FILE",
        description =
            "The settings file of the cluster, if it has moved to another chain or registry."
                + " Requires --measurement.")
    private Optional<Path> movedTo;

    @Option(names = "--rehearse", description = "Practice with a node that has the secret.")
    private boolean rehearse;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    boolean run(Report report) {
      ImageProof image = node.imageProof(report);
      OriginProof origin = node.originProof(image);
      Optional<String> warning =
          image.isRequired()
              ? Optional.empty()
              : Optional.of(UnnamedImage.SHARE.warningUnder(node.settings()));
      SavedCopy copy = SavedCopy.read(file);
      NodeClient client = node.client();
      if (movedTo.isPresent() && !image.isRequired()) {
        // Anyone can deploy contracts with the file's hash, so only the image vouches for new ones.
        throw new ToolException("--moved-to requires --measurement: nothing was sent");
      }
      Registry registry =
          movedTo
              .map(moved -> movedRegistry(moved, report))
              .orElseGet(() -> Registry.read(copy.file().cluster(), rpc, node.authorities()));
      if (!image.isRequired() && !node.waivesImage()) {
        requireNoEnclaves(copy.file());
      }
      Purpose purpose = rehearse ? Purpose.REHEARSE : Purpose.RECOVER;
      return new ShareDelivery(copy, open(key), client, registry, image, origin, report)
          .give(purpose, warning, () -> yes || input().confirms("Give the share?"));
    }

    /** The registry's owner can list any program as a node, and only an image tells them apart. */
    private void requireNoEnclaves(CustodyFile custody) {
      Optional<VersionListing> measured =
          Registry.measuredVersion(custody.cluster(), rpc, node.authorities());
      if (measured.isPresent()) {
        throw new ToolException(
            "version "
                + measured.get().id()
                + " of the KMS was enrolled as an enclave image, so --measurement must name the"
                + " node's image. Without it, any program that the registry's owner lists as a node"
                + " could keep your share. See docs/guide/custody.md#rehearse: nothing was sent");
      }
    }

    private Registry movedRegistry(Path settingsFile, Report report) {
      ClusterSettings target =
          ClusterSettings.of(Optional.of(settingsFile), Optional.empty(), Map.of());
      report.line("moved to", "KMSRegistry " + target.kmsRegistry() + ", KMS app " + target.app());
      report.line("", "NovaAppRegistry " + target.appRegistry());
      return Registry.readMoved(target, rpc, node.authorities());
    }
  }
}
