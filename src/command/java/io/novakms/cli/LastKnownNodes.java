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
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Machine;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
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

  /** Returns the name of a cluster's file: a hash, because the provider's URL may contain a key. */
  static String fileFor(ClusterSettings settings) {
    String cluster = settings.rpc() + " " + settings.appRegistry() + " " + settings.app();
    return "nodes-" + Hex.encode(Keccak.hash(cluster.getBytes(StandardCharsets.UTF_8))) + ".json";
  }

  /** Reads {@code file}; empty if it is missing, damaged or lists no node. */
  static Optional<LastKnownNodes> read(Path file) {
    try {
      byte[] bytes = ToolFiles.read(file, MAX_BYTES, "a list of nodes");
      JsonNode json = StrictJson.object(new String(bytes, StandardCharsets.UTF_8));
      List<NodeAddress> nodes = json.path("nodes").valueStream().map(LastKnownNodes::node).toList();
      Instant readAt = Instant.parse(json.path("read_at").asString(""));
      return nodes.isEmpty() ? Optional.empty() : Optional.of(new LastKnownNodes(readAt, nodes));
    } catch (ToolException | KmsException | IllegalArgumentException | DateTimeException e) {
      return Optional.empty();
    }
  }

  /** Replaces {@code file} in one step. A cache that can't be written fails no command. */
  static void write(CacheDirectory cache, String file, List<NodeAddress> nodes, PrintStream err) {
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
      if (cache.create()) {
        DurableFiles.replace(
            cache.path().resolve(file), (json + "\n").getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      // The next outage finds an older list, or none. A read-only home is usually intended.
      if (cache.isTakenByRoot()) {
        err.println(
            "Warning: the list of nodes, which the command needs in an outage of the chain, can't"
                + (" be saved in " + Terminal.shown(cache.path().toString()))
                + ". That directory or its parent belongs to root. Make it yours with chown -R");
      }
    }
  }

  private static NodeAddress node(JsonNode json) {
    return new NodeAddress(
        Machine.ANY_URL.check(LenientJson.text(json.path("url"))),
        Wallet.parse(json.path("wallet").asString("")),
        TeePublicKey.parse(json.path("tee_pubkey").asString("")));
  }
}
