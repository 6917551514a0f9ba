package io.novakms.cli.keys;

import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.caller.NodeAddress;
import io.novakms.cli.CommandException;
import io.novakms.model.Measurement;
import io.novakms.tool.AttestationCheck;
import io.novakms.tool.Measurements;
import io.novakms.tool.NodeClient;
import io.novakms.tool.OriginCheck;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Requires that a member which endorses a proof's signer runs a certain enclave image. The owner of
 * a registry can list any wallet, but can't make that image endorse a key of their choice.
 *
 * @param images the accepted images, at least one
 * @param origin accepts the same images, and those of {@code --origin-measurement}
 * @param authorities additional certificate authorities for TLS
 */
record ImageRequirement(List<Measurement> images, OriginCheck origin, Optional<Path> authorities) {
  /** A member and the accepted image that it has proven. */
  record Witness(NodeAddress node, Measurement image) {}

  /**
   * Parses the values of {@code --measurement}, {@code --origin-measurement} and {@code --root}.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  static ImageRequirement parse(
      List<String> measurements,
      List<String> earlier,
      Optional<String> root,
      Optional<Path> authorities) {
    AttestationVerifier verifier = AttestationCheck.verifier(root);
    List<Measurement> running = measurements.stream().map(Measurements::image).toList();
    List<Measurement> all =
        Stream.concat(running.stream(), earlier.stream().map(Measurements::image)).toList();
    return new ImageRequirement(running, new OriginCheck(verifier, all), authorities);
  }

  /** Checks the origin of every generation from that of {@code key} to that of the cluster key. */
  OriginCheck.Finding originOf(PublishedKey key, Endorsements endorsements) {
    return origin.backTo(
        key.statement().generation(),
        new OriginCheck.Subject(key.chainId(), key.kmsRegistry(), endorsements.hash()),
        endorsements.supporters().stream()
            .map(node -> OriginCheck.at(new NodeClient(node.url(), authorities)))
            .toList());
  }

  /**
   * Returns the first supporter that freshly proves that its wallet is in an accepted image.
   *
   * @throws CommandException UNAVAILABLE if none does and a member was silent, else REFUSED
   */
  Witness findAmong(Endorsements endorsements) {
    AttestationCheck check = new AttestationCheck(origin.verifier());
    List<String> reasons = new ArrayList<>();
    for (NodeAddress node : endorsements.supporters()) {
      try {
        NodeClient client = new NodeClient(node.url(), authorities);
        Optional<Measurement> image =
            check.askImage(client, node.wallet()).map(Attestation::measurement);
        if (image.filter(images::contains).isPresent()) {
          return new Witness(node, image.get());
        }
        reasons.add(
            node + ": " + image.map(other -> "it runs " + other).orElse("it is not in an enclave"));
      } catch (ToolException e) {
        reasons.add(node + ": " + e.getMessage());
      }
    }
    String reason = "no member that endorses its signer proves the image";
    String details = ".\n" + String.join("\n", reasons);
    throw endorsements.silent() > 0
        ? Endorsements.undecided(
            reason + ", and " + endorsements.silent() + " did not respond" + details)
        : PublishedKey.invalid(reason + details);
  }
}
