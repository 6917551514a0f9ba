package io.novakms.cli.custodian;

import static io.novakms.tool.Checks.parsed;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.cli.CommandPart;
import io.novakms.config.TypedText;
import io.novakms.model.Measurement;
import io.novakms.tool.AttestationCheck;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Measurements;
import io.novakms.tool.NodeClient;
import io.novakms.tool.OriginCheck;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The node that a custodian asks, and what it must prove. */
final class NodeOptions extends CommandPart {
  @Option(names = "--node", paramLabel = "URL", required = true, description = "The node.")
  private URI node;

  @Option(
      names = "--measurement",
      paramLabel = "PCRS",
      description =
          "Accept only this enclave image: PCR 0, 1 and 2 in hex, or the output of capsule-cli"
              + " build or a file with it. give requires it if a version of the KMS was enrolled with one.")
  private Optional<String> measurement;

  @Option(names = OriginCheck.IMAGES, paramLabel = "PCRS", description = OriginCheck.IMAGES_HELP)
  private Optional<String> originMeasurement;

  @Option(names = OriginCheck.WAIVER, description = OriginCheck.WAIVER_HELP)
  private boolean allowsUnprovenOrigin;

  @Option(
      names = "--root",
      paramLabel = "SHA256",
      description = "The root certificate of emulated enclaves, instead of AWS's.")
  private Optional<String> root;

  @Option(names = "--ca", paramLabel = "FILE", description = CustodianCommand.CA)
  private Optional<Path> authorities;

  private ClusterSettings settings;

  /**
   * Returns {@code KMS_TRUST} and {@code KMS_CA_FILE}. Their file may be a pipe, and is read once.
   */
  ClusterSettings settings() {
    if (settings == null) {
      settings = CustodianCommand.readSettings(shell());
    }
    return settings;
  }

  Optional<Path> authorities() {
    return authorities.or(() -> settings().authorities());
  }

  NodeClient client() {
    return new NodeClient(node, authorities());
  }

  /** Returns whether the custodian has stated that the node runs no enclave image. */
  boolean waivesImage() {
    return measurement.filter(TypedText::isNone).isPresent();
  }

  ImageProof imageProof(Report report) {
    AttestationVerifier verifier =
        parsed("--root is invalid", () -> AttestationCheck.verifier(root));
    Optional<Measurement> wanted =
        waivesImage()
            ? Optional.empty()
            : parsed("--measurement", measurement, Measurements::image);
    return new ImageProof(new AttestationCheck(verifier), wanted, report);
  }

  /** Returns the proof that the {@code running} image, or an earlier one, generated the secret. */
  OriginProof originProof(ImageProof running) {
    Optional<Measurement> earlier =
        parsed(OriginCheck.IMAGES, originMeasurement, Measurements::image);
    boolean isRequired =
        !allowsUnprovenOrigin
            && (earlier.isPresent() || running.isRequired() && settings().safeguards().isStrict());
    List<Measurement> images = Stream.concat(running.wanted().stream(), earlier.stream()).toList();
    return new OriginProof(
        new OriginCheck(running.check().verifier(), images), isRequired, running.report());
  }
}
