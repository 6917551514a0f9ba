package io.novakms.cli.secret;

import io.novakms.attestation.Attestation;
import io.novakms.caller.NodeAddress;
import io.novakms.cli.CommandException;
import io.novakms.model.Measurement;
import io.novakms.tee.TeeIdentity;
import io.novakms.tool.AttestationCheck;
import io.novakms.tool.NodeClient;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The enclave images for which a secret may be sealed.
 *
 * @param images the allowed images; if there are none, the registry's word is enough
 * @param check asks a node for its proof
 * @param authorities additional certificate authorities for TLS
 */
record AllowedImages(List<Measurement> images, AttestationCheck check, Optional<Path> authorities) {
  /**
   * Returns the nodes that prove that their registered keys belong to an allowed image.
   *
   * @throws CommandException if no node does
   */
  List<NodeAddress> select(List<NodeAddress> nodes) {
    if (images.isEmpty()) {
      return nodes;
    }
    List<NodeAddress> proven = new ArrayList<>();
    StringBuilder objections = new StringBuilder();
    for (NodeAddress node : nodes) {
      objection(node)
          .ifPresentOrElse(
              why -> objections.append('\n').append(node).append(": ").append(why),
              () -> proven.add(node));
    }
    if (proven.isEmpty()) {
      throw CommandException.refused(
          "No node proves an allowed image, so nothing was sent." + objections);
    }
    return proven;
  }

  private Optional<String> objection(NodeAddress node) {
    try {
      NodeClient client = new NodeClient(node.url(), authorities);
      TeeIdentity registered = new TeeIdentity(node.wallet(), node.publicKey());
      Optional<Measurement> image = check.ask(client, registered).map(Attestation::measurement);
      if (image.isEmpty()) {
        return Optional.of("it is not in an enclave");
      }
      return image.filter(runs -> !images.contains(runs)).map(runs -> "it runs the image " + runs);
    } catch (ToolException e) {
      return Optional.of(e.getMessage());
    }
  }
}
