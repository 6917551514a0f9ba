package io.novakms.peer;

import io.novakms.auth.Binding;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerProof.Signed;
import io.novakms.tee.Envelopes;
import io.novakms.tee.TeeException;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Reads answers of {@code /sync}. What it returns, the peer's registered key sealed for this node;
 * and where the peer binds its answers, for this very request.
 *
 * @param envelopes opens answers
 * @param kinds says which peers are known to bind their answers
 */
record PeerAnswers(Envelopes envelopes, PeerKinds kinds) {
  private static final int FIRST_OF_SERVER = 500;

  /** Refusals that may come before a peer knows the caller: of its nonce, or its rate. */
  private static final Set<Integer> UNSEALED = Set.of(403, 429);

  /**
   * What {@code answer} holds, an object.
   *
   * @param request the proof of the request that it answers
   * @param hasMac whether that had an HMAC. A node without the secret knows no kinds, and must take
   *     the refusal of a native node as it comes
   * @throws PeerException where it is a refusal, not the peer's, or no such object
   * @throws TeeException where this node's own TEE does not answer
   */
  JsonNode read(Peer peer, PeerHttp.Answer answer, Signed request, boolean hasMac) {
    PeerKind kind = kinds.of(peer);
    boolean binds = kind == PeerKind.OURS || kind == PeerKind.OUTDATED;
    if (answer.status() != PeerHttp.Head.OK) {
      throw refusal(peer, answer, request, hasMac ? kind != PeerKind.NATIVE : binds);
    }
    JsonNode opened = open(peer, PeerJson.object(answer.okBody()));
    if (!opened.isObject()) {
      throw new PeerException(Fault.GARBLED, "its answer is not a JSON object");
    }
    // Both directions share a key, so a request of the peer would open here, too.
    if (binds || opened.has(Binding.FIELD) || opened.has("type")) {
      requireBound(opened, request, PeerHttp.Head.OK);
    }
    return opened;
  }

  /**
   * The refusal in {@code answer}. A peer seals it once it knows the caller; what the peer, its
   * server or a proxy says before that is believed only where it means to try again.
   */
  private PeerException refusal(
      Peer peer, PeerHttp.Answer answer, Signed request, boolean mustSeal) {
    JsonNode error = PeerJson.error(answer.body());
    if (error.has("sealed")) {
      JsonNode opened = open(peer, error.path("sealed"));
      requireBound(opened, request, answer.status());
      return PeerException.refused(answer.status(), PeerJson.code(opened));
    }
    if (!mustSeal || UNSEALED.contains(answer.status()) || answer.status() >= FIRST_OF_SERVER) {
      return PeerException.refused(answer.status(), PeerJson.code(error));
    }
    return new PeerException(
            Fault.UNTRUSTED, "its HTTP status " + answer.status() + " is not authenticated")
        .withStatus(answer.status());
  }

  private void requireBound(JsonNode opened, Signed request, int status) {
    Binding expected = request.binding();
    JsonNode bound = opened.path(Binding.FIELD);
    if (!expected.isOfAnswerToPeer(bound, status)) {
      throw new PeerException(Fault.UNTRUSTED, "its response belongs to another request");
    }
    if (!expected.hasQueryOf(bound)) {
      throw new PeerException(
          Fault.UNTRUSTED,
          "its response belongs to a request with another query: a proxy in front of it must pass"
              + " the query on unchanged");
    }
  }

  private JsonNode open(Peer peer, JsonNode envelope) {
    try {
      return envelopes.openPacked(peer.publicKey(), envelope).body();
    } catch (TeeException e) {
      throw e;
    } catch (KmsException e) {
      if (e.kind() == KmsException.Kind.TOO_LARGE) {
        throw new PeerException(
            Fault.TOO_LARGE, "its response is too large for this node's TEE to decrypt", e);
      }
      throw new PeerException(
          Fault.UNTRUSTED,
          "its answer is not a fresh envelope from its registered key to this node",
          e);
    }
  }
}
