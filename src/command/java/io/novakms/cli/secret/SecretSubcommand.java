package io.novakms.cli.secret;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ManagingCommand;
import io.novakms.cli.PinOption;
import io.novakms.config.TypedText;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.SecretName;
import io.novakms.registry.VersionListing;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.tool.AttestationCheck;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Measurements;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.ToolException;
import io.novakms.tool.UnnamedImage;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A subcommand of {@code nova-kms secret}, with the options that all of them have. */
abstract class SecretSubcommand extends ManagingCommand {
  @Mixin private ClusterOptions cluster;
  @Mixin private PinOption pin;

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
  private String root;

  /** Parses a secret's name. */
  static SecretName parseName(String text) {
    try {
      return new SecretName(text);
    } catch (IllegalArgumentException e) {
      throw new ToolException("The name is invalid: " + e.getMessage());
    }
  }

  /** Loads the keys and finds the nodes. The caller closes the result. */
  final RemoteSecrets open() {
    AllowedImages images = allowedImages();
    Manager manager = manager(false);
    return new RemoteSecrets(manager, new ClusterNodes(cluster, pin.of(cluster, manager)), images);
  }

  /**
   * As {@link #open}, for a command that sends a secret's value. The registry's owner can list any
   * program as a node, and only an image or a pinned cluster key tells it from an enclave.
   */
  final RemoteSecrets openToStore() {
    if (!images().isEmpty()) {
      return open();
    }
    String risk = UnnamedImage.SECRET.warningUnder(cluster.settings());
    RemoteSecrets secrets = open();
    try {
      if (measurements.isEmpty() && !secrets.isPinned() && hasEnclaveImage()) {
        throw new ToolException(
            ("Nothing was sent. A version of the KMS was enrolled as an enclave image, and " + risk)
                + ". Name the nodes' image with --measurement, or add --measurement none to trust"
                + " the registry's owner");
      }
      return secrets;
    } catch (RuntimeException e) {
      secrets.close();
      throw e;
    }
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
    ClusterSettings settings = cluster.settings();
    try (JsonRpc provider = cluster.provider()) {
      OwnedContracts registry =
          new OwnedContracts(
              new PatientRpc(provider), settings.appRegistry(), settings.kmsRegistry());
      return registry.versions(registry.app(settings.app())).stream()
          .anyMatch(VersionListing::isMeasured);
    }
  }

  private AllowedImages allowedImages() {
    try {
      AttestationVerifier verifier =
          Optional.ofNullable(root)
              .map(AttestationVerifier::new)
              .orElseGet(AttestationVerifier::new);
      return new AllowedImages(
          images().stream().map(Measurements::image).toList(),
          new AttestationCheck(verifier, CryptoProviders.available().random()),
          cluster.authorities());
    } catch (IllegalArgumentException e) {
      throw new ToolException("--measurement or --root is invalid: " + e.getMessage());
    }
  }
}
