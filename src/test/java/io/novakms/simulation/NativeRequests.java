package io.novakms.simulation;

import io.novakms.auth.Binding;
import io.novakms.sync.SyncHandler;
import io.novakms.wiring.Substitutes;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes the requests of simulated native members look native. They are sent by this release's
 * client, and sealed, so the receiver removes their field {@code bound}.
 */
record NativeRequests(Network network, Substitutes inner) implements Substitutes {
  @Override
  public Map<String, SyncHandler> handlers(Map<String, SyncHandler> real) {
    Map<String, SyncHandler> handlers = new HashMap<>(inner.handlers(real));
    handlers.replaceAll((_, handler) -> unbound(handler));
    return handlers;
  }

  private SyncHandler unbound(SyncHandler handler) {
    return request -> {
      if (network.asksAsNative(request.caller()) && request.inner() instanceof ObjectNode body) {
        body.remove(Binding.FIELD);
      }
      return handler.answer(request);
    };
  }
}
