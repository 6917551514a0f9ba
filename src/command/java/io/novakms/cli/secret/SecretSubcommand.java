package io.novakms.cli.secret;

import static io.novakms.tool.Checks.parsed;

import io.novakms.cli.ManagingCommand;
import io.novakms.config.TypedText;
import io.novakms.model.AppId;
import io.novakms.model.Measurement;
import io.novakms.model.SecretName;
import io.novakms.registry.VersionListing;
import io.novakms.tool.AttestationCheck;
import io.novakms.tool.Measurements;
import io.novakms.tool.ToolException;
import io.novakms.tool.UnnamedImage;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** A subcommand of {@code nova-kms secret}, with the options that all of them have. */
abstract class SecretSubcommand extends ManagingCommand {

  @Option(
      names = "--measurement",
      paramLabel = "PCRS",
      description =
          "Use only nodes that prove that they run this enclave image: PCR0:PCR1:PCR2, or a file"
              + " with the output of capsule-cli build. Repeat the option to accept several images."
              + " set and import need it, or none, if a version of the KMS was enrolled with one and no cluster key is pinned.")
  private List<String> measurements = List.of();

  @Option(
      names = "--root",
      paramLabel = "SHA256",
      description = "The root certificate of attestations, for emulated enclaves. Default: AWS's.")
  private Optional<String> root;

  /** Parses a secret's name. */
  static SecretName parseName(String text) {
    return parsed("The name is invalid", () -> new SecretName(text));
  }

  /** Loads the keys, finds the nodes, and returns the result of {@code work}. */
  final <T> T withSecrets(Function<RemoteSecrets, T> work) {
    AllowedImages images = parsed("--measurement or --root is invalid", this::allowedImages);
    return manage(false, images::select, routes -> work.apply(new RemoteSecrets(routes)));
  }

  /**
   * As {@link #withSecrets}, for a command that sends a secret's value. The registry's owner can
   * list any program as a node, and only an image or a pinned cluster key tells it from an enclave.
   */
  final <T> T storing(Function<RemoteSecrets, T> work) {
    if (!images().isEmpty()) {
      return withSecrets(work);
    }
    String risk = UnnamedImage.SECRET.warningUnder(cluster.settings());
    return withSecrets(
        secrets -> {
          if (measurements.isEmpty() && !secrets.routes().isPinned() && hasEnclaveImage()) {
            throw new ToolException(
                ("Nothing was sent. A version of the KMS was enrolled as an enclave image, and "
                        + risk)
                    + ". Name the nodes' image with --measurement, or add --measurement none to trust"
                    + " the registry's owner");
          }
          return work.apply(secrets);
        });
  }

  private List<String> images() {
    return measurements.size() == 1 && TypedText.isNone(measurements.get(0))
        ? List.of()
        : measurements;
  }

  /**
   * Returns whether a version of the KMS was ever enrolled with a measurement. The nodes are not
   * asked, because a false node would deny being an enclave.
   */
  private boolean hasEnclaveImage() {
    AppId kms = cluster.settings().app();
    return cluster.readContracts(registry -> registry.versions(registry.app(kms))).stream()
        .anyMatch(VersionListing::isMeasured);
  }

  private AllowedImages allowedImages() {
    AttestationCheck check = new AttestationCheck(AttestationCheck.verifier(root));
    List<Measurement> images = images().stream().map(Measurements::image).toList();
    return new AllowedImages(images, check, cluster.authorities());
  }
}
