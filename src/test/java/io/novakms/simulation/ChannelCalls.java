package io.novakms.simulation;

import io.novakms.caller.CallException;
import io.novakms.caller.CallerKeys;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.peer.PeerHttp;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.tool.ChannelUse;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Sends the calls of an {@link AppClient} in channels, with the product's own caller. */
final class ChannelCalls {
  private final CallerKeys keys;
  private final MachineClock clock;
  private final Function<PeerHttp.Request, Optional<PeerHttp.Answer>> network;
  private final Map<NodeAddress, NodeCaller> callers = new HashMap<>();

  /** How often each task has sent its current call, not counting nonces and openings. */
  private final Map<Thread, Integer> attempts =
      Collections.synchronizedMap(new IdentityHashMap<>());

  ChannelCalls(
      CallerKeys keys,
      MachineClock clock,
      Function<PeerHttp.Request, Optional<PeerHttp.Answer>> network) {
    this.keys = keys;
    this.clock = clock;
    this.network = network;
  }

  /** Sends one call. {@code body} is null for a read. */
  Reply call(Machine node, String method, String route, ObjectNode body, Duration limit) {
    NodeAddress address =
        new NodeAddress(
            URI.create(node.url()), node.wallet(), node.keys().envelopeKeys().publicKey());
    NodeCaller caller =
        callers.computeIfAbsent(
            address,
            at ->
                NodeCaller.asApp(at, keys, this::send, clock, clock)
                    .withChannels(ChannelUse.REQUIRE));
    attempts.put(Thread.currentThread(), 0);
    try {
      JsonNode result = caller.call(method, route, Optional.ofNullable(body), limit);
      return new Reply(PeerHttp.Head.OK, result, "", true, wasRepeated(), "");
    } catch (CallException e) {
      boolean isSealed = !e.sealed().isMissingNode();
      JsonNode error =
          isSealed ? e.sealed() : JsonNodeFactory.instance.objectNode().put("code", e.code());
      return new Reply(
          e.status(), e.status() == 0 ? null : error, e.code(), isSealed, wasRepeated(), e.said());
    }
  }

  private boolean wasRepeated() {
    return attempts.remove(Thread.currentThread()) > 1;
  }

  private PeerHttp.Answer send(PeerHttp.Request request, Duration limit) {
    if (request.url().toString().contains("&channel=")) {
      attempts.merge(Thread.currentThread(), 1, Integer::sum);
    }
    return network.apply(request).orElseThrow(() -> CallException.noResponse("no response", null));
  }
}
