package io.novakms.cli.app;

import static io.novakms.tool.Checks.parsed;
import static io.novakms.tool.Checks.require;

import io.novakms.caller.CallerKeys;
import io.novakms.caller.ClusterCaller;
import io.novakms.caller.RuntimeAttestation;
import io.novakms.cli.AppKeysOption;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ExitCode;
import io.novakms.cli.PinnedClusterOptions;
import io.novakms.cli.Subcommand;
import io.novakms.model.Wallet;
import io.novakms.tool.Machine;
import java.net.URI;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A subcommand that calls the cluster with the keys of an app's instance, or of a holder. */
abstract class AppCommand extends Subcommand {
  /** More than a node accepts by default, so that the node's own limit decides. */
  static final int MAX_INPUT_BYTES = 16 << 20;

  @Mixin PinnedClusterOptions cluster;
  @Mixin AppKeysOption keys;

  @Option(
      names = "--capsule",
      paramLabel = "URL",
      description =
          "The instance's Capsule API, for keys whose policy has callers.attested."
              + " Default: NOVA_KMS_CLIENT_CAPSULE_URL.")
  private Optional<URI> capsule;

  /** Does the work. A failure is an exception. */
  abstract void run(ClusterCaller nodes);

  /** Returns whether the work must not fall back to envelopes, whatever the settings allow. */
  boolean requiresChannel() {
    return false;
  }

  /** Returns whether the work can take someone's access away, which must always be possible. */
  boolean removesAccess() {
    return false;
  }

  @Override
  protected ExitCode run() {
    callCluster();
    return ExitCode.OK;
  }

  /** Finds the nodes, does the work once, and closes the connections. */
  final void callCluster() {
    AppKeysOption.Loaded own = keys.load();
    CallerKeys caller = own.keys();
    Optional<Wallet> clusterKey =
        own.grant()
            .map(cluster::pinOfHolder)
            .orElseGet(removesAccess() ? cluster::pin : cluster::pinOfApp);
    try (ClusterNodes nodes = new ClusterNodes(cluster, clusterKey)) {
      if (requiresChannel()) {
        nodes.requireChannels();
      }
      ClusterCaller app = nodes.asApp(caller, UnaryOperator.identity());
      app.attestWith(() -> new RuntimeAttestation(capsule(), caller, nodes.transport()).fetch());
      run(app);
    }
  }

  private URI capsule() {
    Optional<String> url =
        capsule.map(URI::toString).or(() -> shell().variable("NOVA_KMS_CLIENT_CAPSULE_URL"));
    require(
        url.isPresent(),
        "The key's policy admits only attested callers. Name the instance's Capsule API with"
            + " --capsule URL, or use the environment that nova-kms dev prints");
    return parsed(
        "The URL of the Capsule API is invalid", () -> Machine.ANY_URL.check(url.get().strip()));
  }

  /** Returns a node's response without the field that only binds it to its request. */
  static ObjectNode shown(JsonNode response) {
    return response.asObject().deepCopy().without("bound");
  }
}
