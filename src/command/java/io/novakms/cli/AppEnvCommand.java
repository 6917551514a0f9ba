package io.novakms.cli;

import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.AppKeyFiles;
import io.novakms.model.Wallet;
import io.novakms.safety.Networks;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.NodeClient;
import io.novakms.tool.SettingsFile;
import io.novakms.tool.ToolException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms app-env}. */
@Command(
    name = "app-env",
    description = {
      "Print the variables that an app's instance needs, with the cluster key to pin.",
      "The lines suit a shell and systemd. They include the provider's URL, with any API key."
    },
    footer = "  nova-kms app-env shop --node https://kms-1.example.org > shop.env")
final class AppEnvCommand extends Subcommand {
  private static final String CLIENT = "NOVA_KMS_CLIENT_";

  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "The instance's keys, from init-app. An app in an enclave has none.")
  private Path keys;

  @Option(
      names = "--node",
      required = true,
      paramLabel = "URL",
      description = "A node that you trust. Its newest cluster key becomes the pin.")
  private URI node;

  @Mixin private ClusterOptions cluster;

  @Override
  protected ExitCode run() {
    ClusterSettings settings = cluster.settings();
    ObjectNode variables =
        Output.object()
            .put(CLIENT + "VIA", "nodes")
            .put(CLIENT + "CLUSTER_KEY", clusterKey().address())
            .put(CLIENT + "RPC_URL", cluster.workingProvider().toString())
            .put(CLIENT + "REGISTRY", settings.appRegistry().address())
            .put(CLIENT + "KMS_APP_ID", settings.app().toString());
    cluster.authorities().ifPresent(file -> variables.put(CLIENT + "CA_FILE", absolute(file)));
    if (keys != null) {
      AppKeyFiles files = new AppKeyFiles(keys);
      files.read(CryptoProviders.quickToLoad());
      variables.put(CLIENT + "WALLET_KEY_FILE", absolute(files.wallet()));
      variables.put(CLIENT + "TEE_KEY_FILE", absolute(files.tee()));
      files.grant().ifPresent(file -> variables.put(CLIENT + "GRANT_FILE", absolute(file)));
    }
    output().result(variables, () -> print(variables));
    return ExitCode.OK;
  }

  /** Asks the node, and checks that the provider shows the same cluster. */
  private Wallet clusterKey() {
    if (Networks.isUnencrypted(node)) {
      throw new ToolException("--node needs https, because the network could replace the pin");
    }
    NodeClient.Answer answer =
        new NodeClient(node, cluster.authorities()).get("/.well-known/cluster-key");
    String signer = answer.body().path("signer").asString("");
    if (!answer.isGood() || !signer.matches("0x\\p{XDigit}{40}")) {
      throw CommandException.unavailable(
          node + " gave no cluster key (HTTP " + answer.status() + "). Name a node that serves");
    }
    String hash = answer.body().path("master_secret_hash").asString("");
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      if (!nodes.read().masterSecretHash().map(Object::toString).equals(Optional.of(hash))) {
        throw new ToolException(
            node
                + " has another master secret than the registry shows. Check --node, the provider"
                + " and the settings file. During a rotation, try again");
      }
    }
    return Wallet.parse(signer);
  }

  private void print(ObjectNode variables) {
    StringBuilder lines = new StringBuilder();
    variables.forEachEntry(
        (name, value) -> lines.append(SettingsFile.line(name, value.asString(""))));
    output().verbatim(lines.toString());
  }

  private static String absolute(Path file) {
    return file.toAbsolutePath().toString();
  }
}
