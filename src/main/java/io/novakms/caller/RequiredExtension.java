package io.novakms.caller;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.peer.PeerHttp;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Skips the nodes that are too old for a request. A node's {@code /status} is not signed, so the
 * request itself must be one that an older node refuses. Safe for use by many threads.
 */
public final class RequiredExtension {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final String name;
  private final String advice;
  private final Transport transport;
  private final Set<NodeAddress> checked = ConcurrentHashMap.newKeySet();

  /**
   * Requires the protocol extension {@code name}.
   *
   * @param advice completes the message about a node that lacks it
   */
  public RequiredExtension(String name, String advice, Transport transport) {
    this.name = name;
    this.advice = advice;
    this.transport = transport;
  }

  /**
   * Checks {@code node}, unless it has passed before. A node that lists no extensions passes.
   *
   * @throws CallException if its list lacks the extension, or if it does not respond
   */
  public void require(NodeAddress node) {
    if (checked.contains(node)) {
      return;
    }
    PeerHttp.Answer response =
        transport.send(PeerHttp.Request.get(URI.create(node.url() + "/status")), TIMEOUT);
    JsonNode listed = ResponseCheck.json(response.body()).at("/node/protocol");
    if (listed.isArray() && listed.valueStream().map(JsonNode::asText).noneMatch(name::equals)) {
      throw CallException.unsupported("nothing was sent, because " + advice);
    }
    checked.add(node);
  }
}
