package io.novakms.simulation;

import io.novakms.auth.Binding;
import io.novakms.message.ReadRequest;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.ProtocolNumber;
import io.novakms.sync.SyncHandler;
import io.novakms.usage.UsePoll;
import io.novakms.wiring.Substitutes;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lets members look like release 1.11.0 to their peers: they state no protocol number, and do not
 * know the later types of requests. All else in such a member is this release's code.
 *
 * <p>Requests are sealed, so every node removes the number from those that it receives from such a
 * member or from a native one.
 *
 * @param isSelf whether this node is such a member
 */
record PreviousRelease(boolean isSelf, Network network, Substitutes inner) implements Substitutes {
  /** The types of {@code /sync} that release 1.11.0 answers with 400. */
  private static final Set<String> LATER_TYPES = Set.of(UsePoll.TYPE, ReadRequest.TYPE);

  @Override
  public Map<String, SyncHandler> handlers(Map<String, SyncHandler> real) {
    Map<String, SyncHandler> handlers = new HashMap<>(inner.handlers(real));
    if (isSelf) {
      handlers.keySet().removeAll(LATER_TYPES);
    }
    handlers.replaceAll((type, handler) -> withoutNumbers(handler));
    return handlers;
  }

  private SyncHandler withoutNumbers(SyncHandler handler) {
    return request -> {
      // A member that saw the number in others would start the features of this release.
      boolean isEither = isSelf || network.statesNoNumber(request.caller());
      if (isEither && request.inner().get(Binding.FIELD) instanceof ObjectNode bound) {
        bound.remove(ProtocolNumber.FIELD);
      }
      ObjectNode response = handler.answer(request);
      if (isEither && response.get(HolderStatement.FIELD) instanceof ObjectNode statement) {
        statement.remove(ProtocolNumber.FIELD);
      }
      return response;
    };
  }
}
