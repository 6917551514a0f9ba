package io.novakms.sync.membership;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.SyncMac;
import io.novakms.message.MembershipJson;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Removal;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.claim.ClaimCapableMembers;
import io.novakms.sync.claim.MemberJournals;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Adds what this node knows of the members to its requests and responses. The memberships in a
 * response are merged before the caller sees the response, so no claim, acknowledgement or lookup
 * is counted in fewer memberships than its sender knew. Safe for use by many threads.
 */
public final class MembershipGossip implements PeerTransport {
  private final PeerTransport transport;
  private final KnownMemberships known;
  private final ClaimCapableMembers capable;
  private final MemberJournals journals;

  /** Wraps {@code transport}. */
  public MembershipGossip(
      PeerTransport transport,
      KnownMemberships known,
      ClaimCapableMembers capable,
      MemberJournals journals) {
    this.journals = journals;
    this.transport = transport;
    this.known = known;
    this.capable = capable;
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
      MembershipJson.writeWithoutClaims(response, capable.seenLacking());
      return response;
    };
  }

  @Override
  public CompletableFuture<PeerStatus> status(Peer peer) {
    return transport.status(peer);
  }

  @Override
  public Optional<PeerStatus> confirmed(Peer peer, PeerStatus status) {
    return transport.confirmed(peer, status);
  }

  @Override
  public CompletableFuture<Removal> removal(Peer peer, long block) {
    return transport.removal(peer, block);
  }

  @Override
  public CompletableFuture<JsonNode> sync(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return exchange(peer, body, request -> transport.sync(peer, request, mac, deadline));
  }

  @Override
  public CompletableFuture<JsonNode> syncFromWorker(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return exchange(peer, body, request -> transport.syncFromWorker(peer, request, mac, deadline));
  }

  @Override
  public CompletableFuture<JsonNode> syncProven(
      Peer peer, Function<String, ObjectNode> body, Duration deadline) {
    return transport.syncProven(peer, body, deadline);
  }

  private CompletableFuture<JsonNode> exchange(
      Peer peer, ObjectNode body, Function<ObjectNode, CompletableFuture<JsonNode>> send) {
    // Claims and lookups also go to members of unknown release, and their responses count.
    if (!known.older().takesDigest(peer).orElseGet(() -> MembershipJson.namesIncarnation(body))) {
      return send.apply(body);
    }
    CompletableFuture<JsonNode> call =
        send.apply(MembershipJson.withDigest(body, known.digested().digest()));
    CompletableFuture<JsonNode> result = call.thenApply(response -> learn(peer, response));
    result.whenComplete((response, failure) -> call.cancel(true));
    return result;
  }

  private JsonNode learn(Peer peer, JsonNode response) {
    boolean hasDigest = MembershipJson.digest(response).isPresent();
    known.older().responded(peer, hasDigest);
    journals.told(peer, response);
    if (hasDigest) {
      try {
        Set<Wallet> withoutClaims = MembershipJson.withoutClaims(response);
        MembershipJson.log(response).ifPresent(known::learn);
        capable.told(peer, withoutClaims);
      } catch (IllegalArgumentException e) {
        throw new PeerException(Fault.GARBLED, "its memberships are malformed or in the future");
      }
    }
    return response;
  }
}
