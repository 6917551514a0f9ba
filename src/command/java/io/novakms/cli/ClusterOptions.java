package io.novakms.cli;

import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Machine;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.ToolException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options that locate a cluster. A subcommand includes them as a picocli mixin. */
public sealed class ClusterOptions extends CommandPart permits PinnedClusterOptions {

  @Option(
      names = "--settings",
      paramLabel = "FILE",
      description =
          "The cluster's settings file. Default: the file in NOVA_KMS_SETTINGS, else the settings"
              + " in the environment.")
  private Path file;

  @Option(
      names = "--rpc",
      paramLabel = "URL",
      description = "The chain's JSON-RPC provider. Default: NODE_URL of the settings.")
  private Optional<URI> rpc;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "Certificate authorities to trust besides Java's, in PEM. Default: KMS_CA_FILE of the"
              + " settings.")
  private Path authorities;

  private ClusterSettings settings;
  private URI working;

  /** Returns the settings file that the option or the environment names. */
  public Optional<Path> file() {
    return Optional.ofNullable(file).or(() -> shell().path("NOVA_KMS_SETTINGS"));
  }

  /**
   * Returns the cluster's settings. A missing setting is reported only when it is used. The file is
   * read once, because it may be a pipe.
   *
   * @throws ToolException if the settings file can't be read
   */
  public ClusterSettings settings() {
    if (settings == null) {
      settings = ClusterSettings.of(file(), rpc, shell().environment());
    }
    return settings;
  }

  /** Returns the PEM file of additional certificate authorities. */
  public Optional<Path> authorities() {
    return Optional.ofNullable(authorities).or(() -> settings().authorities());
  }

  /** Takes the settings from the options and the environment, and returns the file to create. */
  Path newFile() {
    if (rpc.isEmpty() && shell().variable("NODE_URL").isEmpty()) {
      throw new ToolException("--rpc is needed");
    }
    settings = ClusterSettings.of(Optional.empty(), rpc, shell().environment());
    return file().orElseThrow(() -> new ToolException("--settings is needed"));
  }

  /** Opens the chain's provider. The caller closes it. */
  public JsonRpc provider() {
    return Machine.provider(Machine.world(authorities()), workingProvider());
  }

  /** Returns what {@code reader} reads from the cluster's contracts. */
  public <T> T readContracts(Function<OwnedContracts, T> reader) {
    try (JsonRpc provider = provider()) {
      return reader.apply(contractsAt(new PatientRpc(provider)));
    }
  }

  /** Returns the cluster's contracts behind {@code rpc}. */
  public OwnedContracts contractsAt(PatientRpc rpc) {
    return new OwnedContracts(rpc, settings().appRegistry(), settings().kmsRegistry());
  }

  /** Returns the first provider of the settings that works. Each command chooses only once. */
  URI workingProvider() {
    if (working == null) {
      working = Machine.firstWorking(Machine.world(authorities()), settings().providers());
    }
    return working;
  }
}
