package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.secret.SecretChoice;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nova-kms node use-secret}. */
@Command(
    name = "use-secret",
    description = {
      "Tell a node which master secret the cluster should have. The node then serves that secret"
          + " if the chain names it, and offers its hash if the chain has none. This lasts for one"
          + " hour, or until the node restarts.",
      "With a secret that is unrelated to the former one, every key changes and all values read as"
          + " absent. See docs/guide/recover.md."
    },
    footer = {
      "  nova-kms node use-secret 0x"
          + "290decd9548b62a8d60345a988386fc84ba6bc95484008f6362f93160ef3e563 --dir node-1",
      "  nova-kms node use-secret new --node https://kms-1.example.org --key operator.json"
    })
final class UseSecretCommand extends NodeSubcommand {
  @Parameters(
      paramLabel = "HASH",
      description =
          "The secret's hash, or 'new' to let the node generate one although files show an earlier"
              + " secret.")
  private String hash;

  @Override
  ExitCode run(NodeAccess node) {
    String chosen =
        node.call(AdminOperation.USE_SECRET, Output.object().put("hash", hash))
            .path("result")
            .asString("");
    String text =
        chosen.equals(SecretChoice.NEW)
            ? "For one hour, the node may generate a new secret if the chain has no hash and no"
                + " member has a secret."
            : "For one hour, the node accepts "
                + chosen
                + ", and offers it if the chain has no hash.";
    output()
        .result(
            Output.object().put("chosen", chosen),
            () -> output().line(text + " 'nova-kms rotate status' shows the result."));
    return ExitCode.OK;
  }
}
