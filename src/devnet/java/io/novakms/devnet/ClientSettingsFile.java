package io.novakms.devnet;

import io.novakms.tool.Safeguards;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * {@code client.env}: the environment in which the client library for Java is the first app's
 * instance, and finds the local network by its registry (clients/java/README.md).
 */
public final class ClientSettingsFile {
  private ClientSettingsFile() {}

  /** Writes the file and returns it; empty unless there is an app, and a node that serves. */
  public static Optional<Path> write(Devnet network) {
    DevnetFile devnet = DevnetFile.of(network);
    Optional<String> clusterKey =
        network.nodes().stream().flatMap(node -> node.clusterKey().stream()).findFirst();
    if (devnet.apps().isEmpty() || clusterKey.isEmpty()) {
      return Optional.empty();
    }
    Path file = network.file().resolveSibling("client.env");
    String prefix = "NOVA_KMS_CLIENT_";
    String lines =
        String.join(
            "\n",
            prefix + "VIA=nodes",
            prefix + "RPC_URL=" + devnet.rpcUrl(),
            prefix + "REGISTRY=" + devnet.novaAppRegistry(),
            prefix + "KMS_APP_ID=" + devnet.kmsAppId(),
            prefix + "CAPSULE_URL=" + devnet.apps().get(0).capsuleApiUrl(),
            prefix + "CA_FILE=" + devnet.caCertificate(),
            Safeguards.DEV_PIN + "=" + clusterKey.get(),
            "");
    try {
      return Optional.of(Files.writeString(file, lines));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }
}
