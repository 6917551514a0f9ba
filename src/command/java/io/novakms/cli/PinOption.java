package io.novakms.cli;

import io.novakms.config.TypedAddress;
import io.novakms.config.TypedText;
import io.novakms.model.Wallet;
import io.novakms.tool.Safeguards.Pin;
import io.novakms.tool.ToolException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that pins a cluster key. A subcommand includes it as a picocli mixin. */
public final class PinOption {
  @Option(
      names = "--cluster-key",
      paramLabel = "ADDRESS",
      description =
          "Trust only the cluster with this cluster key, whatever the registry says. Calls as an"
              + " app need an address, or none. Default:"
              + " NOVA_KMS_CLIENT_CLUSTER_KEY of the environment or the settings file, which must agree.")
  private Choice choice;

  /** The option's value: a cluster key, or empty for {@code none}. */
  record Choice(Optional<Wallet> clusterKey) {
    static Choice parse(String text) {
      return new Choice(
          TypedText.isNone(text) ? Optional.empty() : Optional.of(TypedAddress.parse(text)));
    }
  }

  /**
   * As {@link #ofChecked}, for calls as an app. It also fails unless there is a pin or {@code
   * none}.
   */
  public Optional<Wallet> ofApp(ClusterOptions cluster) {
    Optional<Wallet> pinned = ofChecked(cluster);
    return choice == null
        ? cluster.settings().safeguards().requiredPin().map(Pin::clusterKey)
        : pinned;
  }

  /** Returns the pin of a holder: the configured one, or else its grant's. */
  public Optional<Wallet> ofHolder(ClusterOptions cluster, GrantFile grant) {
    return ofChecked(cluster).or(() -> Optional.of(grant.clusterKey()));
  }

  /**
   * Returns the key that the option or the settings of {@code cluster} pin.
   *
   * @throws ToolException if it is unclear which key the user meant, or a setting is misspelled
   */
  public Optional<Wallet> ofChecked(ClusterOptions cluster) {
    cluster.settings().safeguards().refuseMisspelledNames();
    return of(cluster);
  }

  /**
   * As {@link #ofChecked}, for commands that manage keys and secrets. A misspelled setting must not
   * stop a lock or a removal, so it only causes a warning, unless it loses the pin.
   */
  public Optional<Wallet> of(ClusterOptions cluster) {
    Optional<Wallet> pinned = pin(cluster).map(Pin::clusterKey);
    Output output = new Output(cluster.shell(), false);
    cluster
        .settings()
        .safeguards()
        .unknownNames()
        .forEach(problem -> output.progress("Warning: " + problem + "."));
    return pinned;
  }

  /** Returns the pin with which {@code manager} calls. */
  public Optional<Wallet> of(ClusterOptions cluster, ManagingCommand.Manager manager) {
    return manager.grant().map(grant -> ofHolder(cluster, grant)).orElseGet(() -> of(cluster));
  }

  /** Names the pinned key in a result. A pin from a file is only as trustworthy as that file. */
  public String describe(ClusterOptions cluster) {
    return pin(cluster)
        .flatMap(Pin::file)
        .map(file -> "the cluster key that " + file + " pins")
        .orElse("the pinned cluster key");
  }

  private Optional<Pin> pin(ClusterOptions cluster) {
    return choice == null
        ? cluster.settings().safeguards().pin()
        : choice.clusterKey().map(chosen -> new Pin(chosen, Optional.empty()));
  }
}
