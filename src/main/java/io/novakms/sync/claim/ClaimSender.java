package io.novakms.sync.claim;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimRequest;
import io.novakms.message.ClaimResponse;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.IncarnationView;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.Payload;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends the requests of operations to peers. Requests that arise together, or that wait for the
 * same peer, travel as one {@link ClaimBatch}. Thread-safe.
 */
final class ClaimSender {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private final SyncContext context;
  private final Supplier<PeerSet> peers;

  private final Duration timeout;
  private final Map<Wallet, Lanes> lanes = new ConcurrentHashMap<>();
  private final AtomicInteger gathering = new AtomicInteger();

  /** Large proposals go to a peer one message at a time, and other requests pass them. */
  private static final class Lanes {
    final ClaimLane small = new ClaimLane(ClaimLane.AT_ONCE);
    final ClaimLane large = new ClaimLane(1);
  }

  /**
   * The request of one round. Its methods must take no lock, because a lane calls them under its
   * own.
   *
   * @param entry the request as an entry of a batch
   * @param bytes the size of that entry
   * @param onResponse receives each peer's response, and throws if it is invalid
   */
  record Call(
      Operation operation,
      Operation.Round round,
      ClaimRequest request,
      ObjectNode entry,
      long bytes,
      BiConsumer<Wallet, ClaimResponse> onResponse) {
    AppId app() {
      return request.recordKey().owner();
    }

    boolean isProposal() {
      return request.proposal().isPresent();
    }

    /** Returns whether its response is no longer needed. */
    boolean isOver() {
      return operation.isOver(round);
    }
  }

  ClaimSender(SyncContext context, Supplier<PeerSet> peers, Duration timeout) {
    this.context = context;
    this.peers = peers;

    this.timeout = timeout;
  }

  /** Sends {@code call} to {@code peer} in its turn, unless its round is over by then. */
  void submit(Wallet peer, Call call) {
    Lanes both = lanes.computeIfAbsent(peer, none -> new Lanes());
    ClaimLane lane = Payload.isBulk(call.bytes()) ? both.large : both.small;
    if (isStillTravelling(call, lane.bytesInFlight(call.round()))) {
      return;
    }
    lane.add(call);
    if (gathering.get() == 0) {
      flush();
    }
  }

  /**
   * Runs {@code work}, which must not wait, and then sends the requests that were submitted
   * meanwhile. Every caller sends at its own end, so overlapping callers cannot starve a request.
   */
  void gather(Runnable work) {
    gathering.incrementAndGet();
    try {
      work.run();
    } finally {
      gathering.decrementAndGet();
      flush();
    }
  }

  /**
   * A short request without a response may be lost, and is cheap to repeat. A large one, or one
   * whose key is in a long transfer, only needs more time.
   */
  private boolean isStillTravelling(Call call, long bytesInFlight) {
    return Payload.isBulk(bytesInFlight)
        || bytesInFlight > 0
            && context.transport().longTransfers().stream()
                .flatMap(RecordKey::namedBy)
                .anyMatch(call.request().recordKey()::equals);
  }

  private void flush() {
    PeerSet members = peers.get();
    lanes.keySet().removeIf(wallet -> members.peer(wallet).isEmpty());
    for (Peer peer : members.peers()) {
      Lanes both = lanes.get(peer.wallet());
      if (both != null) {
        drain(peer, both.small);
        drain(peer, both.large);
      }
    }
  }

  private void drain(Peer peer, ClaimLane lane) {

    long maxBytes = Payload.batchBytes(context.settings().maxPayloadBytes());
    List<Call> calls = lane.take(ClaimBatch.MAX_ENTRIES, maxBytes);
    while (!calls.isEmpty()) {
      send(peer, lane, calls);
      calls = lane.take(ClaimBatch.MAX_ENTRIES, maxBytes);
    }
  }

  /** A message has one master secret and one view, so calls with others return to the queue. */
  private static List<Call> likeFirst(List<Call> calls, ClaimLane lane) {
    VerifiedSecret secret = calls.get(0).operation().secret();
    IncarnationView view = calls.get(0).request().view();
    Predicate<Call> fits =
        call ->
            call.operation().secret().hash().equals(secret.hash())
                && call.request().view().equals(view);
    calls.stream().filter(fits.negate()).forEach(lane::add);
    return calls.stream().filter(fits).toList();
  }

  private void send(Peer peer, ClaimLane lane, List<Call> taken) {
    List<Call> calls = likeFirst(taken, lane);
    Call first = calls.get(0);
    ObjectNode body =
        calls.size() == 1
            ? first.request().toJson()
            : ClaimBatch.request(first.request().view(), calls.stream().map(Call::entry).toList());
    CompletableFuture<JsonNode> response =
        context.tryAsk(peer, body, first.operation().secret(), timeout);
    Runnable receive = () -> receive(peer.wallet(), lane, calls, response);
    response
        .whenComplete((json, failure) -> lane.ended(taken))
        .whenCompleteAsync((json, failure) -> gather(receive), context.scheduler());
  }

  private static void receive(
      Wallet peer, ClaimLane lane, List<Call> calls, CompletableFuture<JsonNode> response) {
    List<Optional<ClaimResponse>> results = results(peer, calls.size(), response);
    calls.subList(results.size(), calls.size()).forEach(lane::add);
    for (int i = 0; i < results.size(); i++) {
      Call call = calls.get(i);
      Runnable fail = () -> call.operation().failed(call.round(), peer);
      try {
        results.get(i).ifPresentOrElse(result -> call.onResponse().accept(peer, result), fail);
      } catch (RuntimeException e) {
        log(peer, e);
        fail.run();
      }
    }
  }

  private static List<Optional<ClaimResponse>> results(
      Wallet peer, int asked, CompletableFuture<JsonNode> response) {
    try {
      JsonNode json = response.getNow(null);
      return asked == 1
          ? List.of(Optional.of(ClaimResponse.of(json, peer)))
          : ClaimBatch.readResponse(json, peer, asked);
    } catch (RuntimeException e) {
      log(peer, e);
      return Collections.nCopies(asked, Optional.empty());
    }
  }

  private static void log(Wallet peer, RuntimeException failure) {
    LOG.log(Level.DEBUG, "claim at peer {0}: {1}", peer, PushFailure.of(failure).detail());
  }
}
