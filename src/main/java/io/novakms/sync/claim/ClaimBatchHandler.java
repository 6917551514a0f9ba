package io.novakms.sync.claim;

import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimRequest;
import io.novakms.message.ClaimResponse;
import io.novakms.model.KmsException;
import io.novakms.quorum.IncarnationView;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.Payload;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Answers a {@link ClaimBatch}. The response ends before the first result that does not fit, or
 * that has other incarnations than those before it. The sender then repeats that request, which is
 * as harmless as a message that the network duplicates.
 *
 * @param member answers one request
 * @param ownView supplies the incarnations for a response in which every request failed
 * @param maxBytes the size limit for the results; the first one is always returned
 */
record ClaimBatchHandler(
    BiFunction<VerifiedSecret, ClaimRequest, ClaimResponse> member,
    Supplier<IncarnationView> ownView,
    long maxBytes)
    implements SyncHandler {
  @Override
  public ObjectNode answer(SyncRequest request) {
    List<ObjectNode> results = new ArrayList<>();
    Optional<IncarnationView> view = Optional.empty();
    long bytes = 0;
    for (ClaimRequest claim : ClaimBatch.readRequest(request.inner(), request.caller())) {
      Optional<ClaimResponse> response = tryAnswer(request.secret(), claim);
      Optional<IncarnationView> current = response.map(ClaimResponse::view);
      ObjectNode result =
          response.map(ClaimResponse::toEntry).orElseGet(JsonNodeFactory.instance::objectNode);
      bytes += Payload.jsonBytes(result);
      view = view.or(() -> current);
      if (!results.isEmpty() && bytes > maxBytes || current.isPresent() && !current.equals(view)) {
        break;
      }
      results.add(result);
    }
    return ClaimBatch.response(view.orElseGet(ownView), results);
  }

  private Optional<ClaimResponse> tryAnswer(VerifiedSecret secret, ClaimRequest claim) {
    try {
      return Optional.of(member.apply(secret, claim));
    } catch (KmsException e) {
      // One refused record must not fail the claims of other keys and apps.
      return Optional.empty();
    }
  }
}
