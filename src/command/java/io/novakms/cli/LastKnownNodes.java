package io.novakms.cli;

import io.novakms.caller.NodeAddress;
import io.novakms.crypto.Keccak;
import io.novakms.crypto.LenientJson;
import io.novakms.crypto.StrictJson;
import io.novakms.disk.DurableFiles;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.UrlPolicy;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The nodes that the registry listed when this user last read it. Each run of the command is a new
 * process, so they are kept in the user's cache directory for an outage of the chain.
 *
 * @param nodes at least one
 */
public record LastKnownNodes(Instant readAt, List<NodeAddress> nodes) {
  private static final long MAX_BYTES = 1 << 20;
  private static final UrlPolicy ANY_URL = new UrlPolicy(false, true);

  /**
   * Returns the file for a cluster; empty if the user has no cache directory. Its name is a hash,
   * because the provider's URL often contains a key.
   */
  static Optional<Path> fileFor(ClusterSettings settings, Shell shell) {
    String cluster = settings.rpc() + " " + settings.appRegistry() + " " + settings.app();
    String name = Hex.encode(Keccak.hash(cluster.getBytes(StandardCharsets.UTF_8)));
    return shell
        .variable("XDG_CACHE_HOME")
        .map(Path::of)
        .filter(Path::isAbsolute)
        .or(() -> shell.variable("HOME").map(home -> Path.of(home, ".cache")))
        .map(cache -> cache.resolve("nova-kms").resolve("nodes-" + name + ".json"));
  }

  /** Reads {@code file}; empty if it is missing, damaged or lists no node. */
  static Optional<LastKnownNodes> read(Path file) {
    try {
      byte[] bytes = ToolFiles.read(file, MAX_BYTES, "a list of nodes");
      JsonNode json = StrictJson.object(new String(bytes, StandardCharsets.UTF_8));
      List<NodeAddress> nodes = json.path("nodes").valueStream().map(LastKnownNodes::node).toList();
      return Optional.of(
              new LastKnownNodes(Instant.parse(json.path("read_at").asString("")), nodes))
          .filter(known -> !nodes.isEmpty());
    } catch (ToolException | KmsException | IllegalArgumentException | DateTimeException e) {
      return Optional.empty();
    }
  }

  /** Replaces {@code file} in one step. A cache that can't be written fails no command. */
  static void write(Path file, List<NodeAddress> nodes) {
    ObjectNode json = Output.object();
    json.put("read_at", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    ArrayNode list = json.putArray("nodes");
    for (NodeAddress node : nodes) {
      list.addObject()
          .put("url", node.url().toString())
          .put("wallet", node.wallet().address())
          .put("tee_pubkey", node.publicKey().hex());
    }
    try {
      Files.createDirectories(file.getParent());
      DurableFiles.replace(file, (json + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      // The next outage finds an older list, or none.
    }
  }

  private static NodeAddress node(JsonNode json) {
    return new NodeAddress(
        ANY_URL.check(LenientJson.text(json.path("url"))),
        Wallet.parse(json.path("wallet").asString("")),
        TeePublicKey.parse(json.path("tee_pubkey").asString("")));
  }
}
