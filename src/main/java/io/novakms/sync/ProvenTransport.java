package io.novakms.sync;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.crypto.SyncMac;
import io.novakms.message.DeltaRequest;
import io.novakms.message.RecordData;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.peer.AsyncDeadline;
import io.novakms.peer.ForwardingTransport;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Registration;
import io.novakms.quorum.IncarnationView;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Passes on the responses of a member only if it has proved that it holds the master secret, and is
 * not outdated, and learns its kind from them. Every part of a node asks members through this
 * class, so to all of them any other member looks like one that is down. The only exception is the
 * request for the secret itself, whose result is checked against the chain. Safe for use by many
 * threads.
 */
public final class ProvenTransport extends ForwardingTransport {
  private static final int MAX_PEERS = 10_000;

  private final HolderProofs proofs;
  private final PeerKinds kinds;
  private final Supplier<Wallet> self;
  private final Scheduler scheduler;
  private final Duration requestTime;

  /** The epoch in each member's status when it last answered the question about its kind. */
  private final Cache<Registration, Optional<String>> identifiedIn = Caches.bounded(MAX_PEERS);

  /** Wraps {@code client}; {@code requestTime} is the time limit of one request. */
  public ProvenTransport(
      PeerTransport client,
      HolderProofs proofs,
      Supplier<Wallet> self,
      Scheduler scheduler,
      Duration requestTime) {
    super(client);
    this.proofs = proofs;
    this.kinds = proofs.kinds();
    this.self = self;
    this.scheduler = scheduler;
    this.requestTime = requestTime;
  }

  /**
   * As in {@link PeerTransport}. A member that does not count yet, or has restarted and so may run
   * another release, is first asked for a sealed response.
   */
  @Override
  public CompletableFuture<PeerStatus> status(Peer peer) {
    AsyncDeadline<PeerStatus> steps = new AsyncDeadline<>(scheduler);
    return steps.result(
        steps
            .step(() -> transport.status(peer))
            .whenComplete(
                (status, failure) ->
                    kinds.setCurrent(peer, failure == null && isKnown(peer, status)))
            .thenCompose(
                status ->
                    steps.step(() -> identify(peer, status)).handle((done, failure) -> status)));
  }

  private boolean isKnown(Peer peer, PeerStatus status) {
    return kind(peer).counts()
        && status.bootEpoch().equals(identifiedIn.getIfPresent(Registration.of(peer)));
  }

  private CompletableFuture<?> identify(Peer peer, PeerStatus status) {
    Optional<SyncMac> mac = proofs.secret().map(VerifiedSecret::syncMac);
    Registration registration = Registration.of(peer);
    if (mac.isEmpty() || !status.hasSecret() || isKnown(peer, status)) {
      return CompletableFuture.completedFuture(null);
    }
    ObjectNode question =
        emptyPush(self.get(), Optional.empty()).put(DeltaHandler.REPORTS_ONLY, true);
    CompletableFuture<JsonNode> call =
        proven(peer, mac.get(), requestTime, transport.sync(peer, question, mac, requestTime));
    CompletableFuture<?> noted =
        call.thenRun(() -> identifiedIn.put(registration, status.bootEpoch()));
    noted.whenComplete((done, failure) -> call.cancel(true));
    return noted;
  }

  @Override
  public PeerKind kind(Peer peer) {
    return kinds.of(peer);
  }

  @Override
  public int protocol(Peer peer) {
    return kinds.number(peer);
  }

  /** Returns a request that changes nothing, and that native nodes also answer. */
  public static ObjectNode emptyPush(Wallet sender, Optional<IncarnationView> view) {
    return new DeltaRequest(Optional.of(sender), RecordData.of(List.of()), false, view).toJson();
  }

  @Override
  public CompletableFuture<JsonNode> sync(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return checked(peer, mac, deadline, () -> transport.sync(peer, body, mac, deadline));
  }

  @Override
  public CompletableFuture<JsonNode> syncFromWorker(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return checked(peer, mac, deadline, () -> transport.syncFromWorker(peer, body, mac, deadline));
  }

  /** An outdated member gets only the question of {@link #status}, which finds its upgrade. */
  private CompletableFuture<JsonNode> checked(
      Peer peer,
      Optional<SyncMac> mac,
      Duration deadline,
      Supplier<CompletableFuture<JsonNode>> call) {
    if (mac.isEmpty()) {
      return call.get();
    }
    return kind(peer) == PeerKind.OUTDATED
        ? CompletableFuture.failedFuture(outdated())
        : proven(peer, mac.get(), deadline, call.get());
  }

  private CompletableFuture<JsonNode> proven(
      Peer peer, SyncMac mac, Duration deadline, CompletableFuture<JsonNode> call) {
    AsyncDeadline<JsonNode> steps = new AsyncDeadline<>(scheduler);
    return steps.result(
        steps.step(() -> call).thenCompose(response -> judge(peer, mac, response, deadline)));
  }

  private CompletableFuture<JsonNode> judge(
      Peer peer, SyncMac mac, JsonNode response, Duration deadline) {
    PeerKind shown = PeerKinds.shownBy(response);
    if (shown == PeerKind.OUTDATED) {
      // This only makes the member count as down, so it needs no proof.
      kinds.learn(peer, response);
      throw outdated();
    }
    boolean isProven = proofs.isProven(peer, mac);
    // A native node's responses carry no proof.
    CompletableFuture<Boolean> hasProved =
        isProven || shown != PeerKind.NATIVE
            ? CompletableFuture.completedFuture(isProven)
            : challenge(peer, mac, deadline);
    return hasProved.thenApply(
        isHolder -> {
          if (!isHolder) {
            throw new PeerException(
                Fault.UNTRUSTED, "it has not proved that it holds the master secret");
          }
          kinds.learn(peer, response);
          return response;
        });
  }

  /** The client keeps the deadline of the request itself, but not that of a challenge. */
  private CompletableFuture<Boolean> challenge(Peer peer, SyncMac mac, Duration deadline) {
    return new AsyncDeadline<Boolean>(scheduler)
        .result(
            proofs.demand(peer, mac),
            deadline,
            () -> new PeerException(Fault.TIMED_OUT, "it gave no answer before the deadline"));
  }

  private static PeerException outdated() {
    return new PeerException(Fault.UNTRUSTED, PeerKind.WHY_OUTDATED);
  }
}
