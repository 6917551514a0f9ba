package io.novakms.cli;

import io.novakms.model.Wallet;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that pins a cluster key. A subcommand includes it as a picocli mixin. */
public final class PinOption {
  @Option(
      names = "--cluster-key",
      paramLabel = "ADDRESS",
      description =
          "Trust only the cluster with this cluster key, whatever the registry says. Default:"
              + " NOVA_KMS_CLIENT_CLUSTER_KEY of the settings.")
  private Wallet clusterKey;

  /** Returns the key that the option or the settings of {@code cluster} pin. */
  public Optional<Wallet> of(ClusterOptions cluster) {
    return Optional.ofNullable(clusterKey).or(() -> cluster.settings().clusterKey());
  }
}
