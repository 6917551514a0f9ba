package io.novakms.cli;

import static io.novakms.tool.Checks.parsed;

import io.novakms.config.TypedText;
import io.novakms.custodian.CustodianCommands;
import io.novakms.custodian.GiveOptions;
import io.novakms.custodian.NodeTarget;
import io.novakms.secret.custody.Purpose;
import io.novakms.tool.AttestationCheck;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Measurements;
import io.novakms.tool.OriginCheck;
import io.novakms.tool.Terminal;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nova-kms custodian}: the options and help of {@link CustodianCommands}. */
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
final class CustodianCommand {
  private static final String FILE = "The custody file, from a node's /custody/copy.";
  private static final String KEY = "Your key file, from new-key.";
  private static final String RPC = "A JSON-RPC provider of the chain that you trust.";
  private static final String CA =
      "Certificate authorities to trust besides Java's, in PEM. Default: KMS_CA_FILE.";

  /** Runs one operation. */
  abstract static class Operation extends Subcommand {
    /** Returns false if the node refused or proved nothing. */
    abstract boolean run(CustodianCommands commands);

    /** Returns the value of {@code --password-file}. */
    Optional<Path> passwordFile() {
      return Optional.empty();
    }

    @Override
    protected final ExitCode run() {
      Terminal terminal =
          new CommandTerminal(
              this, passwordFile(), "KMS_CUSTODIAN_PASSWORD", "Give the share?", () -> {});
      CustodianCommands commands =
          new CustodianCommands(terminal, Clock.systemUTC(), this::settings);
      boolean succeeded = run(commands);
      output().result(commands.result().put("ok", succeeded), () -> {});
      return ExitCode.okIf(succeeded);
    }

    private ClusterSettings settings() {
      return ClusterSettings.of(
          shell().path("NOVA_KMS_SETTINGS"), Optional.empty(), shell().environment());
    }
  }

  /** An operation that needs the password of a key file. */
  abstract static class WithPassword extends Operation {
    @Option(
        names = "--password-file",
        paramLabel = "FILE",
        description =
            "A file with the key's password, or - for standard input. Default:"
                + " KMS_CUSTODIAN_PASSWORD, else a prompt.")
    private Path passwordFile;

    @Override
    final Optional<Path> passwordFile() {
      return Optional.ofNullable(passwordFile);
    }
  }

  /** The node to ask, and what it must prove. */
  static final class NodeOptions {
    @Option(names = "--node", paramLabel = "URL", required = true, description = "The node.")
    private URI node;

    @Option(
        names = "--measurement",
        paramLabel = "PCRS",
        description =
            "Accept only this enclave image: PCR 0, 1 and 2 in hex, or the output of capsule-cli"
                + " build or a file with it. give requires it if a version of the KMS was enrolled with one.")
    private Optional<String> measurement;

    @Option(names = OriginCheck.IMAGES, paramLabel = "PCRS", description = OriginCheck.IMAGES_HELP)
    private Optional<String> originMeasurement;

    @Option(names = OriginCheck.WAIVER, description = OriginCheck.WAIVER_HELP)
    private boolean allowsUnprovenOrigin;

    @Option(
        names = "--root",
        paramLabel = "SHA256",
        description = "The root certificate of emulated enclaves, instead of AWS's.")
    private Optional<String> root;

    @Option(names = "--ca", paramLabel = "FILE", description = CA)
    private Path authorities;

    NodeTarget target() {
      boolean waivesImage = measurement.filter(TypedText::isNone).isPresent();
      return new NodeTarget(
          node,
          Optional.ofNullable(authorities),
          parsed("--root is invalid", () -> AttestationCheck.verifier(root)),
          waivesImage
              ? Optional.empty()
              : parsed("--measurement", measurement, Measurements::image),
          waivesImage,
          parsed(OriginCheck.IMAGES, originMeasurement, Measurements::image),
          allowsUnprovenOrigin);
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
    private Path former;

    @Override
    boolean run(CustodianCommands commands) {
      commands.newKey(name, file, Optional.ofNullable(former));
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
    boolean run(CustodianCommands commands) {
      commands.fingerprint(file);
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
    private Path authorities;

    @Override
    boolean run(CustodianCommands commands) {
      commands.look(file, rpc, Optional.ofNullable(authorities));
      return true;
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
    boolean run(CustodianCommands commands) {
      commands.check(file, key);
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
    boolean run(CustodianCommands commands) {
      return commands.attest(node.target());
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
    private Path movedTo;

    @Option(names = "--rehearse", description = "Practice with a node that has the secret.")
    private boolean rehearse;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    boolean run(CustodianCommands commands) {
      Purpose purpose = rehearse ? Purpose.REHEARSE : Purpose.RECOVER;
      return commands.give(
          new GiveOptions(file, key, rpc, Optional.ofNullable(movedTo), purpose, yes),
          node.target());
    }
  }
}
