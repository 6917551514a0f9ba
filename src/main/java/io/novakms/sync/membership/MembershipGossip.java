package io.novakms.sync.membership;

import io.novakms.message.MembershipJson;
import io.novakms.model.Wallet;
import io.novakms.peer.AmendingTransport;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerTransport;
import io.novakms.sync.NativeMembers;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.claim.MemberJournals;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds what this node knows of the members to its requests and responses. The memberships in a
 * response are merged before the caller sees the response, so no claim, acknowledgement or lookup
 * is counted in fewer memberships than its sender knew. Safe for use by many threads.
 */
public final class MembershipGossip extends AmendingTransport {
  private final KnownMemberships known;
  private final NativeMembers natives;
  private final MemberJournals journals;

  /** Wraps {@code transport}. */
  public MembershipGossip(
      PeerTransport transport,
      KnownMemberships known,
      NativeMembers natives,
      MemberJournals journals) {
    super(transport);
    this.journals = journals;
    this.known = known;
    this.natives = natives;
  }

  /** Returns a handler that adds this node's knowledge to the responses of {@code handler}. */
  public SyncHandler around(SyncHandler handler) {
    return request -> {
      ObjectNode plain = handler.answer(request);
      Optional<String> theirs = MembershipJson.digest(request.inner());
      if (theirs.isEmpty()) {
        return plain;
      }
      // Read after the request took effect: a copy that misses the effect began before this read.
      KnownMemberships.Digested own = known.digested();
      ObjectNode response = MembershipJson.withDigest(plain, own.digest());
      if (!own.digest().equals(theirs.get())) {
        MembershipJson.write(response, own.log());
      }
      MembershipJson.writeWithoutClaims(response, natives.seen());
      return response;
    };
  }

  @Override
  protected CompletableFuture<JsonNode> exchange(
      Peer peer, ObjectNode body, Function<ObjectNode, CompletableFuture<JsonNode>> send) {
    if (kind(peer) == PeerKind.NATIVE) {
      return send.apply(body);
    }
    CompletableFuture<JsonNode> call =
        send.apply(MembershipJson.withDigest(body, known.digested().digest()));
    CompletableFuture<JsonNode> result = call.thenApply(response -> learn(peer, response));
    result.whenComplete((response, failure) -> call.cancel(true));
    return result;
  }

  private JsonNode learn(Peer peer, JsonNode response) {

    journals.told(peer, response);
    if (MembershipJson.digest(response).isPresent()) {
      try {
        Set<Wallet> withoutClaims = MembershipJson.withoutClaims(response);
        MembershipJson.log(response).ifPresent(known::learn);
        natives.told(peer, withoutClaims);
      } catch (IllegalArgumentException e) {
        throw new PeerException(Fault.GARBLED, "its memberships are malformed or in the future");
      }
    }
    return response;
  }
}
