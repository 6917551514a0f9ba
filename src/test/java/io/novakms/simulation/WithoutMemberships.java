package io.novakms.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.SyncMac;
import io.novakms.message.MembershipReport;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.sync.SyncHandler;
import io.novakms.wiring.Substitutes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Removes later fields, such as those of {@code memberships}, from the sealed messages of an
 * earlier release.
 */
final class WithoutMemberships implements Substitutes {
  private static final List<String> FIELDS =
      List.of(
          "membership_digest", "memberships", "without_claims", "process", HolderStatement.FIELD);

  @Override
  public Map<String, SyncHandler> handlers(Map<String, SyncHandler> real) {
    Map<String, SyncHandler> earlier = new HashMap<>(real);
    earlier.remove(MembershipReport.TYPE);
    earlier.replaceAll(
        (type, handler) ->
            request -> {
              ((ObjectNode) request.inner()).remove("process");
              return handler.answer(request).remove(FIELDS);
            });
    return earlier;
  }

  @Override
  public PeerTransport peers(PeerTransport real) {
    return new PeerTransport() {
      @Override
      public CompletableFuture<PeerStatus> status(Peer peer) {
        return real.status(peer);
      }

      @Override
      public CompletableFuture<JsonNode> sync(
          Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
        return real.sync(peer, body.deepCopy().remove(FIELDS), mac, deadline);
      }

      @Override
      public CompletableFuture<JsonNode> syncProven(
          Peer peer, Function<String, ObjectNode> body, Duration deadline) {
        return real.syncProven(peer, body, deadline);
      }
    };
  }
}
