package io.novakms.cli.node;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ExitCode;
import io.novakms.cli.WalletOptions;
import io.novakms.registrar.HashReset;
import io.novakms.registrar.Owner;
import io.novakms.tool.Terminal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms rotate commit}. */
@Command(
    name = "commit",
    description = {
      "Put the prepared rotation into effect. This can't be undone, and apps get 503 for a few"
          + " blocks.",
      "It checks the conditions again, has the registry's owner reset the secret's hash, and waits."
          + " Succeeds once the new hash is on the chain and every member has rewritten its"
          + " journal. If it is interrupted, run it again."
    },
    footer = {
      "  nova-kms rotate commit --generation 1 --node https://kms-1.example.org --key"
          + " operator.json --owner-key owner.json",
      "  nova-kms rotate commit --dir node-1 --wait 0    # print the transaction for a multisig"
    })
final class RotateCommitCommand extends NodeSubcommand {
  private static final int MAX_WAIT_SECONDS = 7 * 24 * 3600;

  @Option(
      names = "--generation",
      paramLabel = "N",
      description =
          "The generation that prepare printed. If it is already in effect, send nothing and only"
              + " wait for the members. Use it in scripts.")
  private Optional<Integer> generation;

  @Option(
      names = "--owner-key",
      paramLabel = "FILE",
      description =
          "The key file of the owner of KMSRegistry. Without it, the transaction is printed for a"
              + " hardware wallet or a multisig.")
  private Optional<Path> ownerKey;

  @Option(
      names = "--owner-password-file",
      paramLabel = "FILE",
      description = "A file with that key's password. Default: KMS_OWNER_PASSWORD, else a prompt.")
  private Optional<Path> ownerPasswordFile;

  @Option(
      names = "--safe-batch",
      paramLabel = "FILE",
      description =
          "Also write the printed transaction to a new file that Safe's Transaction Builder imports.")
  private Optional<Path> safeBatch;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "How long to wait for the new hash and the members. Default: 600.")
  private int seconds = 600;

  @Override
  ExitCode run(NodeAccess node) {
    require(
        seconds >= 0 && seconds <= MAX_WAIT_SECONDS,
        "--wait must be from 0 to " + MAX_WAIT_SECONDS);
    require(generation.orElse(1) >= 1, "--generation must be 1 or more");
    try (Owner owner = openOwner();
        ClusterNodes nodes = new ClusterNodes(cluster)) {
      ChainWatch watch = new ChainWatch(nodes, output(), Duration.ofSeconds(seconds));
      Commit.Result result =
          new Commit(node, nodes, new HashReset(owner), watch, output()).run(generation);
      ObjectNode json = result.json().setAll(owner.result());
      output().result(json, result.lines());
      return result.outcome().code;
    }
  }

  private Owner openOwner() {
    Terminal terminal = ownerTerminal(this::ownerPassword, yes);
    return new Owner(terminal, cluster.settings(), cluster.authorities(), ownerKey, safeBatch);
  }

  private char[] ownerPassword() {
    // The operator's key may have asked for a password just before.
    progress("Opening the owner's key file.");
    return input().password(ownerPasswordFile, WalletOptions.PASSWORD_VARIABLE);
  }
}
