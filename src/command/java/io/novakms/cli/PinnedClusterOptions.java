package io.novakms.cli;

import io.novakms.config.TypedAddress;
import io.novakms.config.TypedText;
import io.novakms.model.Wallet;
import io.novakms.tool.Safeguards.Pin;
import io.novakms.tool.ToolException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that locate a cluster, and the one that pins its cluster key. */
public final class PinnedClusterOptions extends ClusterOptions {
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
   * As {@link #checkedPin}, for calls as an app. It also fails unless there is a pin or {@code
   * none}.
   */
  public Optional<Wallet> pinOfApp() {
    Optional<Wallet> pinned = checkedPin();
    return choice == null ? settings().safeguards().requiredPin().map(Pin::clusterKey) : pinned;
  }

  /** Returns the pin of a holder: the configured one, or else its grant's. */
  public Optional<Wallet> pinOfHolder(GrantFile grant) {
    return checkedPin().or(() -> Optional.of(grant.clusterKey()));
  }

  /**
   * Returns the key that the option or the settings pin.
   *
   * @throws ToolException if it is unclear which key the user meant, or a setting is misspelled
   */
  public Optional<Wallet> checkedPin() {
    settings().safeguards().refuseMisspelledNames();
    return pin();
  }

  /**
   * As {@link #checkedPin}, for commands that manage keys and secrets. A misspelled setting must
   * not stop a lock or a removal, so it only causes a warning, unless it loses the pin.
   */
  public Optional<Wallet> pin() {
    Optional<Wallet> pinned = chosen().map(Pin::clusterKey);
    settings().safeguards().unknownNames().forEach(name -> progress("Warning: " + name + "."));
    return pinned;
  }

  /** Names the pinned key in a result. A pin from a file is only as trustworthy as that file. */
  public String describePin() {
    return chosen()
        .flatMap(Pin::file)
        .map(file -> "the cluster key that " + file + " pins")
        .orElse("the pinned cluster key");
  }

  private Optional<Pin> chosen() {
    return choice == null
        ? settings().safeguards().pin()
        : choice.clusterKey().map(chosen -> new Pin(chosen, Optional.empty()));
  }
}
