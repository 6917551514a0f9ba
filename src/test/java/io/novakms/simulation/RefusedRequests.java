package io.novakms.simulation;

import io.novakms.model.KmsException;
import io.novakms.sync.SyncHandler;
import io.novakms.wiring.Substitutes;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Makes a node respond with 503 to each {@code /sync} request whose type is currently in {@code
 * types}.
 */
record RefusedRequests(Set<String> types) implements Substitutes {
  @Override
  public Map<String, SyncHandler> handlers(Map<String, SyncHandler> real) {
    Map<String, SyncHandler> refusing = new HashMap<>(real);
    refusing.replaceAll(
        (type, handler) ->
            request -> {
              if (types.contains(type)) {
                throw new KmsException(KmsException.Kind.UNAVAILABLE, "refused by the test");
              }
              return handler.answer(request);
            });
    return refusing;
  }
}
