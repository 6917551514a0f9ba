package io.novakms.simulation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Json;
import io.novakms.message.ClaimBatch;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.PeerHttp;
import io.novakms.sync.SyncHandler;
import io.novakms.wiring.Substitutes;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Makes a node neither list nor accept {@code claim_batch}, like release 1.4.0. */
final class WithoutClaimBatches implements Substitutes {
  @Override
  public Map<String, SyncHandler> handlers(Map<String, SyncHandler> real) {
    Map<String, SyncHandler> earlier = new HashMap<>(real);
    earlier.remove(ClaimBatch.TYPE);
    earlier.replaceAll(
        (type, handler) -> request -> unlisted(handler.answer(request), HolderStatement.FIELD));
    return earlier;
  }

  /** Removes the extension from a response to {@code /status}. */
  static PeerHttp.Answer inStatus(PeerHttp.Request request, PeerHttp.Answer answer) {
    if (!request.url().getPath().equals("/status") || answer.status() != PeerHttp.Head.OK) {
      return answer;
    }
    ObjectNode status = StrictJson.object(new String(answer.body(), StandardCharsets.UTF_8));
    return new PeerHttp.Answer(answer.head(), Json.bytes(unlisted(status, "node")));
  }

  private static ObjectNode unlisted(ObjectNode response, String field) {
    if (response.path(field).path("protocol") instanceof ArrayNode names) {
      names.removeIf(name -> name.asText().equals(ClaimBatch.TYPE));
    }
    return response;
  }
}
