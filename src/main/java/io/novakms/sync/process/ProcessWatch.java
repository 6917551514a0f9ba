package io.novakms.sync.process;

import io.novakms.message.DeltaResponse;
import io.novakms.model.NotReady;
import io.novakms.model.Wallet;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.DeltaHandler;
import io.novakms.sync.ProvenTransport;
import io.novakms.sync.SyncContext;
import io.novakms.sync.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The periodic work against copies of a node. It tells members of this process by a push without
 * records, which native nodes also answer. Not thread-safe: only the tick uses it.
 */
public final class ProcessWatch {
  /** For how long a starting node waits for the members' objections to its journal. */
  private static final Duration INTRODUCTION = Duration.ofSeconds(6);

  private final OwnProcess own;
  private final ProcessFence fence;
  private final MemberPositions positions;
  private final SyncContext context;
  private final Map<Wallet, CompletableFuture<?>> underWay = new HashMap<>();

  /** Creates a watch; the transport of {@code context} must pass through {@code fence}. */
  public ProcessWatch(
      OwnProcess own, ProcessFence fence, MemberPositions positions, SyncContext context) {
    this.own = own;
    this.fence = fence;
    this.positions = positions;
    this.context = context;
  }

  /** Reads how far the members' journals have reached, once. It waits for the disk. */
  public void load() {
    positions.load();
  }

  /** Returns why this process must stay closed; empty unless another one answers at its URL. */
  public Optional<NotReady> duplicate(VerifiedSecret secret, PeerSet peers) {
    positions.useSecret(secret.secret().firstHash());
    fence.retain(peers);
    underWay.values().removeIf(CompletableFuture::isDone);
    if (own.isInQuestion()) {
      peers.peers().forEach(peer -> announce(peer, secret));
    }
    return own.check(secret, peers);
  }

  /**
   * Lets the members object if this process continues an incarnation, once and in bounded time. The
   * journal must be open.
   *
   * @return as {@link #duplicate}
   */
  public Optional<NotReady> introduce(VerifiedSecret secret, PeerSet peers) {
    if (fence.isIntroduced()) {
      return Optional.empty();
    }
    if (own.isContinued()) {
      underWay.clear();
      await(peers.peers().stream().map(peer -> announce(peer, secret)));
    }
    fence.introduced();
    return own.isDuplicate() ? own.check(secret, peers) : Optional.empty();
  }

  /** Tells the members how far this node's journal reaches, and stores how far theirs do. */
  public void exchangePositions(VerifiedSecret secret, PeerSet peers) {
    peers.peers().stream()
        .filter(peer -> fence.lacksPosition(peer) || positions.objection(peer.wallet()).isPresent())
        .forEach(peer -> announce(peer, secret));
    positions.save(peers);
  }

  private CompletableFuture<?> announce(Peer peer, VerifiedSecret secret) {
    return underWay.computeIfAbsent(peer.wallet(), wallet -> push(peer, secret));
  }

  /** Exchanges statements with {@code peer}. Unlike the other methods, any thread may call it. */
  public CompletableFuture<?> push(Peer peer, VerifiedSecret secret) {
    return context
        .ask(peer, emptyPush(), secret)
        .thenApply(response -> DeltaResponse.of(response, 0, peer.wallet()))
        .thenAccept(ack -> ack.view().ifPresent(context.catchUp()::learn));
  }

  /**
   * Exchanges only the {@link LossReports} with {@code peer}, which works even if its journal is
   * not open. Any thread may call it.
   */
  public CompletableFuture<JsonNode> exchangeReports(Peer peer, VerifiedSecret secret) {
    return context.ask(peer, emptyPush().put(DeltaHandler.REPORTS_ONLY, true), secret);
  }

  /**
   * Returns which of {@code peers} are known to hold every write that they have acknowledged. Each
   * must state that in a sealed response and in bounded time, after it has read any objection of
   * this node to its journal.
   *
   * @return for each such member, a text that changes if it restarts or ends a debt
   */
  public Map<Wallet, String> wholeMembers(VerifiedSecret secret, List<Peer> peers) {
    Map<Wallet, String> found = new ConcurrentHashMap<>();
    Function<Peer, CompletableFuture<?>> ask =
        peer ->
            exchangeReports(peer, secret)
                .thenApply(response -> stateIfWhole(peer.wallet(), response))
                .thenAccept(whole -> whole.ifPresent(is -> found.put(peer.wallet(), is)));
    await(peers.stream().map(ask));
    return Map.copyOf(found);
  }

  private void await(Stream<? extends CompletableFuture<?>> calls) {
    Waits.atMost(INTRODUCTION, Waits.all(calls), context.scheduler());
  }

  private Optional<String> stateIfWhole(Wallet member, JsonNode response) {
    boolean isCaughtUp =
        HolderStatement.state(response).filter(HolderStatement.State::isCaughtUp).isPresent();
    return ProcessStatement.of(response)
        .filter(stated -> isCaughtUp || stated.staysWhole())
        .filter(any -> LossReports.statesNoLoss(response.path(ProcessStatement.FIELD)))
        .filter(any -> positions.objection(member).isEmpty())
        .map(stated -> stated.id() + "/" + stated.phase());
  }

  /**
   * Returns a number that changes while this node reads its journal or receives records. Any thread
   * may call it.
   */
  public long progress() {
    return own.progress();
  }

  /** Returns the {@link #progress} that a debtor states in {@code response}; 0 if there is none. */
  public static long progressIn(JsonNode response) {
    return ProcessStatement.of(response).map(ProcessStatement::progress).orElse(0L);
  }

  private ObjectNode emptyPush() {
    return ProvenTransport.emptyPush(context.self().get(), context.catchUp().reported());
  }
}
