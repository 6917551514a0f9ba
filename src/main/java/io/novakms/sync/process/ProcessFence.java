package io.novakms.sync.process;

import io.novakms.crypto.SyncMac;
import io.novakms.journal.JournalPosition;
import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimRequest;
import io.novakms.message.LockPage;
import io.novakms.message.LookupRequest;
import io.novakms.message.MembershipReport;
import io.novakms.message.ReadRequest;
import io.novakms.message.RepairRequest;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotRequest;
import io.novakms.model.KmsException;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.model.Word;
import io.novakms.peer.AmendingTransport;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.ProcessProbe;
import io.novakms.peer.ProcessProbe.Sighting;
import io.novakms.sync.CaughtUpPoll;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.Waits;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds a {@link ProcessStatement} to requests and responses, and passes on only those of the
 * process that counts for its wallet. Requests go to the registered URL, so a copy elsewhere can
 * enter a majority only by its own requests. Messages without a statement pass. Thread-safe.
 */
public final class ProcessFence extends AmendingTransport {
  private static final String VERDICT = "verdict";
  private static final String REFUSED = "refused";
  private static final Duration PROBE_WAIT = Duration.ofSeconds(2);

  /** The requests with which a process catches up. It counts itself in none of them. */
  private static final Set<String> CATCHING_UP =
      Set.of(
          SnapshotRequest.TYPE,
          LockPage.TYPE,
          SnapshotPageRequest.TYPE,
          RepairRequest.TYPE,
          ClaimPageRequest.TYPE,
          MembershipReport.TYPE);

  /** The requests whose responses can confirm that a key has no value. */
  private static final Set<String> CONFIRMING =
      Set.of(
          LookupRequest.TYPE,
          ReadRequest.TYPE,
          ClaimRequest.CLAIM,
          ClaimRequest.LEDGER_CLAIM,
          ClaimBatch.TYPE,
          RepairRequest.TYPE,
          SnapshotPageRequest.TYPE);

  private final OwnProcess own;
  private final MemberPositions positions;
  private final LossReports losses;
  private final Parts parts;
  private final Map<Wallet, MemberProcess> members = new ConcurrentHashMap<>();

  /** The position that each member has last accepted from this process. */
  private final Map<Wallet, JournalPosition> told = new ConcurrentHashMap<>();

  private volatile boolean isIntroduced;

  /** What the fence needs to probe a member's URL. */
  public record Parts(
      Supplier<PeerSet> peers, ProcessProbe probe, Scheduler scheduler, Ticker ticker) {}

  /** Wraps {@code transport}. */
  public ProcessFence(
      PeerTransport transport, OwnProcess own, MemberPositions positions, Parts parts) {
    super(transport);
    this.own = own;
    this.positions = positions;
    this.losses = new LossReports(own.id(), positions, own.trust());
    this.parts = parts;
  }

  /** Returns the reports about lost data that pass through this fence. */
  public LossReports losses() {
    return losses;
  }

  /** Returns a handler that passes a request to {@code handler} only if its process counts. */
  public SyncHandler around(SyncHandler handler) {
    return request -> {
      Optional<ProcessStatement> sender = ProcessStatement.of(request.inner());
      Optional<Peer> peer = parts.peers().get().peer(request.caller());
      if (sender.isEmpty() || peer.isEmpty()) {
        return withHeardPosition(answer(handler, request), request);
      }
      Verdict verdict = judge(peer.get(), sender.get(), request.secret().syncMac());
      positions.useSecret(request.secret().secret().firstHash());
      if (verdict.counts()) {
        positions.accept(request.caller(), sender.get());
        losses.read(request.caller(), request.inner().path(ProcessStatement.FIELD));
        losses.awaitStored(request.inner().path(ProcessStatement.FIELD));
      }
      boolean passes =
          verdict.counts()
              || verdict == Verdict.UNCONFIRMED
                  && CATCHING_UP.contains(request.inner().path("type").asString(""));
      ObjectNode response =
          passes ? answer(handler, request) : JsonNodeFactory.instance.objectNode();
      losses
          .write(request.caller(), own.statement().addTo(response))
          .put(VERDICT, verdict.word())
          .put(REFUSED, !passes);
      if (verdict == Verdict.UNCONFIRMED) {
        losses.warn(
            request.caller(), sender.get(), response.withObjectProperty(ProcessStatement.FIELD));
      }
      return response;
    };
  }

  /** Answers a {@link CaughtUpPoll}, which names no process because its journal is still unread. */
  private ObjectNode withHeardPosition(ObjectNode response, SyncRequest request) {
    if (request.inner().path(CaughtUpPoll.ASKS_POSITION).booleanValue(false)) {
      positions
          .latest(request.caller())
          .ifPresent(at -> response.put(CaughtUpPoll.HEARD, at.toString()));
    }
    return response;
  }

  private ObjectNode answer(SyncHandler handler, SyncRequest request) {
    // A member that knows the journal to be old must be heard before any absence is confirmed.
    if (!isIntroduced
        && own.isContinued()
        && CONFIRMING.contains(request.inner().path("type").asString(""))) {
      throw new KmsException(
          KmsException.Kind.UNAVAILABLE, "this node has just started: try again");
    }
    return handler.answer(request);
  }

  private Verdict judge(Peer peer, ProcessStatement sender, SyncMac mac) {
    MemberProcess member = member(peer);
    Optional<String> atUrl = member.probe(sender.id(), () -> probe(peer, mac)).flatMap(this::await);
    return member.judge(sender, atUrl);
  }

  private CompletableFuture<Sighting> probe(Peer peer, SyncMac mac) {
    return peer.address()
        .map(url -> parts.probe().ask(url, peer.wallet(), mac))
        .orElseGet(
            () -> CompletableFuture.completedFuture(Sighting.silence("it has no usable URL")));
  }

  private Optional<String> await(MemberProcess.Probing probing) {
    Duration left = PROBE_WAIT.minusNanos(parts.ticker().nanos() - probing.startedAt());
    if (!left.isNegative()) {
      Waits.atMost(left, probing.result(), parts.scheduler());
    }
    return Optional.ofNullable(probing.result().getNow(null)).flatMap(Sighting::process);
  }

  private MemberProcess member(Peer peer) {
    return members.computeIfAbsent(peer.wallet(), wallet -> new MemberProcess(parts.ticker()));
  }

  /** Returns whether the members have had their chance to object to this process's journal. */
  public boolean isIntroduced() {
    return isIntroduced;
  }

  void introduced() {
    isIntroduced = true;
  }

  /** Returns whether {@code peer} runs a release that keeps positions, and lacks this node's. */
  boolean lacksPosition(Peer peer) {
    JournalPosition known = told.get(peer.wallet());
    return known != null && own.statement().position().filter(known::isBefore).isPresent();
  }

  /** Forgets former members. */
  void retain(PeerSet peers) {
    losses.retain(peers);
    members.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
    told.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
  }

  @Override
  protected CompletableFuture<JsonNode> exchange(
      Peer peer, ObjectNode body, Function<ObjectNode, CompletableFuture<JsonNode>> send) {
    MemberProcess member = member(peer);
    long askedAt = parts.ticker().nanos();
    ProcessStatement sent = own.statement();
    ObjectNode request = JsonNodeFactory.instance.objectNode().setAll(body);
    ObjectNode field = losses.write(peer.wallet(), sent.addTo(request));
    CompletableFuture<JsonNode> call = send.apply(request);
    CompletableFuture<JsonNode> result =
        call.thenApply(
            response -> {
              Optional<ProcessStatement> responder = ProcessStatement.of(response);
              if (responder.isEmpty()) {
                told.remove(peer.wallet());
                return response;
              }
              JsonNode theirs = response.path(ProcessStatement.FIELD);
              losses.read(peer.wallet(), theirs);
              requireCounted(peer, member, responder.get(), askedAt);
              if (readVerdict(peer, sent, theirs)) {
                losses.objectionRead(peer.wallet(), field, theirs);
              }
              losses.answered(peer.wallet(), theirs);
              return response;
            });
    result.whenComplete((response, failure) -> call.cancel(true));
    return result;
  }

  private void requireCounted(
      Peer peer, MemberProcess member, ProcessStatement responder, long askedAt) {
    if (!member.answered(responder.id(), askedAt)) {
      throw new PeerException(Fault.UNREACHABLE, "another process has taken its place");
    }
    if (!positions.accept(peer.wallet(), responder)) {
      throw new PeerException(Fault.UNREACHABLE, "its journal is an old copy");
    }
  }

  /** Returns whether {@code peer} lets this process count, and so has read its statement. */
  private boolean readVerdict(Peer peer, ProcessStatement sent, JsonNode field) {
    Optional<Verdict> verdict = Word.find(Verdict.values(), field.path(VERDICT).asString(""));
    verdict.ifPresent(given -> own.heard(peer.wallet(), given));
    if (field.path(REFUSED).booleanValue(false)) {
      throw new PeerException(
          Fault.UNREACHABLE, "it does not find this process at this node's registered URL");
    }
    boolean counts = verdict.filter(Verdict::counts).isPresent();
    sent.position().filter(_ -> counts).ifPresent(at -> told.put(peer.wallet(), at));
    return counts;
  }
}
