package io.novakms.sync.claim;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.journal.DurableLog;
import io.novakms.journal.JournalException;
import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimPageResponse;
import io.novakms.message.ClaimRequest;
import io.novakms.message.LookupRequest;
import io.novakms.message.LookupResponse;
import io.novakms.message.Predecessor;
import io.novakms.message.RecordKey;
import io.novakms.model.KmsException;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.NativeMembers;
import io.novakms.sync.Payload;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.claim.ClaimWriter.Written;
import io.novakms.sync.push.DeltaPush;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import tools.jackson.databind.node.ObjectNode;

/**
 * This node's part in the claims of all members: what it keeps, what it answers, and the upkeep at
 * each tick. Safe for use by many threads.
 */
public final class Claims {
  /** The protocol number from which nodes read journals that have claims. */
  public static final int JOURNAL_SINCE_PROTOCOL = 3;

  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  /** After which time without use a proposal is decided by the members that have it. */
  private static final Duration STALE = Duration.ofSeconds(5);

  /** How many of those are begun at a tick. */
  private static final int MOST_AT_ONCE = 64;

  /** How far a ballot may be ahead of a member's clock. */
  private static final Duration MOST_AHEAD = Duration.ofSeconds(10);

  // Shared with ConditionalWrites.
  final SyncContext context;
  final Supplier<PeerSet> peers;
  final ClaimMemory memory;
  final ClaimRecovery recovery;
  final ClaimMember member;
  final ClaimNetwork network;
  final NativeMembers natives;
  final DeltaPush push;
  final MemberJournals journals;
  final ClaimFetch fetch;
  final WaitingRequests waiting;

  private final DataStore store;
  private final ClaimJournal journal;
  private final BooleanSupplier isUnusable;
  private final Duration timeout;
  private volatile Optional<VerifiedSecret> latest = Optional.empty();
  private volatile boolean areAllAble;

  /**
   * What this needs of its node beside the parts of replication.
   *
   * @param peers the other members
   * @param lastProbe the last status of each
   * @param natives which of them know no claims
   * @param clock wall time
   * @param random makes ballots, and spreads retries
   */
  public record Surroundings(
      Supplier<PeerSet> peers,
      Function<Wallet, Optional<Probe>> lastProbe,
      NativeMembers natives,
      MemberJournals journals,
      Clock clock,
      RandomGenerator random,
      Durability durability) {}

  /**
   * How claims outlast this process.
   *
   * @param log has no journal if they do not
   * @param mayWrite tells whether claim entries may be written, given whether the journal has some
   * @param isIntroduced whether the members could object to this process's journal
   * @param isUnusable whether the journal was read, or found unreadable, and stays closed
   */
  public record Durability(
      DurableLog log,
      Predicate<Boolean> mayWrite,
      BooleanSupplier isIntroduced,
      BooleanSupplier isUnusable) {
    /** Returns that of a node whose claims end with its process. */
    public static Durability none(Scheduler scheduler) {
      return new Durability(DurableLog.none(scheduler), _ -> false, () -> false, () -> false);
    }
  }

  /**
   * A node that keeps nothing yet.
   *
   * @param push brings decided records to the others
   */
  public Claims(
      SyncContext context,
      DataStore store,
      RecordIntake intake,
      DeltaPush push,
      Surroundings around,
      KmsConfig config) {
    Clock clock = around.clock();
    Duration skew = config.store().maxClockSkew();
    Duration ahead = skew.compareTo(MOST_AHEAD) < 0 ? skew : MOST_AHEAD;
    this.context = context;
    this.store = store;
    this.push = push;
    this.peers = around.peers();
    KnownIncarnations incarnations =
        new KnownIncarnations(
            context.self(),
            store.feed()::epoch,
            wallet -> peers.get().mayBePeer(wallet),
            clock,
            Optional.empty(),
            Optional.empty());
    Durability durability = around.durability();
    this.isUnusable = durability.isUnusable();
    this.timeout = config.writes().timeout();
    this.waiting = new WaitingRequests(context.scheduler(), context.ticker());
    DurableLog log = durability.log();
    ClaimWriter writer = new ClaimWriter(log::claims, log::gather, log::requireResponsiveDisk);
    this.memory = new ClaimMemory(context.ticker(), writer);
    this.recovery =
        new ClaimRecovery(
            incarnations,
            context.catchUp(),
            durability.isIntroduced(),
            clock,
            context.ticker(),
            ahead,
            config.tick().lease());
    this.member =
        new ClaimMember(
            store, intake, context.catchUp(), incarnations, memory, recovery, clock, ahead);
    this.journals = around.journals();
    this.network = new ClaimNetwork(context, member, peers, timeout, around.random());

    this.natives = around.natives();
    this.journal = new ClaimJournal(context.scheduler(), member, durability.mayWrite());
    this.fetch = new ClaimFetch(context, member, journal, around.lastProbe());
    log.whenOpened(() -> context.scheduler().execute(() -> latest.ifPresent(journal::tryToKeep)));
  }

  /** The handlers of peers' requests, by type. */
  public Map<String, SyncHandler> handlers() {
    SyncHandler claims = durably(this::vote);
    long maxBytes = Payload.batchBytes(context.settings().maxPayloadBytes());
    SyncHandler batches =
        new ClaimBatchHandler(network::answer, member.incarnations::own, maxBytes);
    return Map.ofEntries(
        Map.entry(ClaimRequest.CLAIM, claims),
        Map.entry(ClaimRequest.ACCEPT, claims),
        Map.entry(ClaimRequest.LEDGER_CLAIM, claims),
        Map.entry(ClaimRequest.LEDGER_ACCEPT, claims),
        Map.entry(ClaimBatch.TYPE, durably(batches)),
        Map.entry(ClaimPageRequest.TYPE, this::page));
  }

  private ObjectNode vote(SyncRequest request) {
    return network
        .answer(request.secret(), ClaimRequest.of(request.inner(), request.caller()))
        .toJson();
  }

  /** Answers once the journal has what {@code votes} has promised or accepted. */
  private SyncHandler durably(SyncHandler votes) {
    return request -> {
      Written<ObjectNode> answer = memory.writer.run(() -> votes.answer(request));
      await(answer.durable());
      return answer.result();
    };
  }

  private ObjectNode page(SyncRequest request) {
    VerifiedSecret secret = request.secret();
    // The page must include what the journal has.
    keepUnlessUnusable(secret);
    ClaimPageResponse page =
        member.page(secret, ClaimPageRequest.of(request.inner(), request.caller()));
    // A restart must not forget the caller's incarnation, or the membership that it copies for.
    await(keepUnlessUnusable(secret));
    return page.toJson();
  }

  /** A member that can't use its journal has no claims, and the others need to hear that. */
  private CompletableFuture<Void> keepUnlessUnusable(VerifiedSecret secret) {
    return isUnusable.getAsBoolean() ? ClaimWriter.DONE : journal.keep(secret);
  }

  private void await(CompletableFuture<Void> durable) {
    if (durable.state() != Future.State.SUCCESS
        && waiting.await(durable.thenApply(_ -> true), timeout).isEmpty()) {
      throw new KmsException(
          KmsException.Kind.UNAVAILABLE, "this node's disk did not store the claim in time");
    }
  }

  /** Answers deltas, and says which records don't count as held here. */
  public SyncHandler deltas(SyncHandler plain) {
    return request -> {
      Map<RecordKey, Predecessor> before = member.predecessors(request.secret(), request.inner());
      ObjectNode answer = plain.answer(request);
      member.judge(request.secret(), request.inner(), answer);
      before.forEach((recordKey, held) -> held.writeTo(answer, recordKey));
      return answer;
    };
  }

  /** Answers lookups, but confirms the absence of no key for which a proposal waits here. */
  public SyncHandler lookups(SyncHandler plain) {
    return request -> {
      // Before the store is read: a proposal goes there from here.
      boolean isOpen =
          !memory.isEmpty()
              && LookupRequest.of(request.inner(), request.caller()).keys().stream()
                  .anyMatch(recordKey -> member.hides(request.secret(), recordKey));
      ObjectNode answer = plain.answer(request);
      if (isOpen) {
        LookupResponse.claim(answer);
      }
      return answer;
    };
  }

  /**
   * A tick found the secret and the members: takes over what this node lacks, forgets what is over,
   * and begins to decide what others left open. Waits for nothing.
   */
  public void tick(VerifiedSecret secret, PeerSet members) {
    latest = Optional.of(secret);
    areAllAble = natives.seenOrTold(members).isEmpty();
    recovery.knowWithoutClaims(natives.seen());
    recovery.know(members, context.self().get());
    try {
      RecordsUnderSecret stored = member.current(secret);
      journal.tryToKeep(secret);
      fetch.begin(secret, members);
      member.sweep();
      network.turns.sweep();
      List<RecordKey> open =
          memory.sweep(
              recordKey -> stored.record(recordKey.app(), recordKey.key()), STALE.toNanos());
      network.proposals.due(open).stream()
          .limit(MOST_AT_ONCE)
          .forEach(recordKey -> start(secret, recordKey, new ChangeFunction.Read()));
    } catch (KmsException e) {
      // The store is still that of a former secret: this tick changes that, and the next goes on.
      LOG.log(Level.DEBUG, "no upkeep of claims at this tick: {0}", e.getMessage());
    }
  }

  /** Merges the promises and proposals of {@code peer}. The future fails if a request does. */
  public CompletableFuture<Void> copyFrom(VerifiedSecret secret, Peer peer) {
    member.current(secret);
    return fetch.copy(secret, peer);
  }

  /** Returns the incarnation of this process, and whether it has forgotten no claim. */
  public MemoryState memoryState() {
    return recovery.state();
  }

  /** See {@link ClaimMember#takesPart}. */
  public boolean takesPart(VerifiedSecret secret, boolean isLedger) {
    return member.takesPart(secret, isLedger);
  }

  /** Returns whether a claim is decided if exactly the members in {@code counting} take part. */
  public boolean isEnough(Set<Wallet> counting) {
    return network.quorum().isReached(counting, network.members().size());
  }

  /** Takes over the members, where no tick has told them here yet, but other parts know them. */
  void know() {
    if (!recovery.isKnown() && context.catchUp().members().isPresent()) {
      recovery.know(peers.get(), context.self().get());
    }
  }

  /** Starts an operation, and returns a future that completes once its decision is stored. */
  CompletableFuture<Void> start(VerifiedSecret secret, RecordKey recordKey, ChangeFunction change) {
    Operation operation = new Operation(secret, recordKey, change, network);
    Consumer<Operation.Decided> keep =
        decided -> decided.record().ifPresent(record -> commit(secret, recordKey, record));
    CompletableFuture<Void> stored = operation.result().thenAcceptAsync(keep, context.scheduler());
    context.scheduler().execute(operation::claim);
    network.giveUpAfter(STALE, operation);
    return stored;
  }

  /**
   * Stores a decided record, where there is nothing later, and pushes it at once.
   *
   * @throws io.novakms.model.KmsException UNAVAILABLE where the cluster has another master secret
   *     by now; STORAGE_FULL where there is no room for it
   */
  private void commit(VerifiedSecret secret, RecordKey recordKey, DataRecord record) {
    if (commitWithoutPush(secret, recordKey, record)) {
      push.pushSoon();
    }
  }

  /** As {@link #commit}, for a caller that pushes afterwards. Returns whether it was stored. */
  boolean commitWithoutPush(VerifiedSecret secret, RecordKey recordKey, DataRecord record) {
    RecordsUnderSecret stored = store.under(secret.hash());
    member.settled.add(recordKey, record);
    boolean isNew =
        stored.record(recordKey.app(), recordKey.key()).map(record::isLaterThan).orElse(true);
    if (isNew) {
      stored.merge(recordKey.app(), record, context.self().get());
    }
    memory.settle(recordKey, stored.record(recordKey.app(), recordKey.key()));
    return isNew;
  }

  /** As {@link #commit}, for a read or a refusal, which is valid without a local copy. */
  void commitIfThereIsRoom(VerifiedSecret secret, RecordKey recordKey, DataRecord record) {
    try {
      commit(secret, recordKey, record);
    } catch (KmsException e) {
      boolean isStalled =
          e instanceof JournalException refusal
              && refusal.problem() == JournalException.Problem.STALLED;
      if (e.kind() != KmsException.Kind.STORAGE_FULL && !isStalled) {
        throw e;
      }
    }
  }

  /**
   * As {@link #commit}, for a caller that then pushes the record and waits for acknowledgements.
   */
  void commitForAcknowledgement(VerifiedSecret secret, RecordKey recordKey, DataRecord record) {
    if (!commitWithoutPush(secret, recordKey, record)) {
      // A successor came first. It includes this write, so its acknowledgements count.
      store.under(secret.hash()).passOnAgain(recordKey.app(), recordKey.key());
    }
  }

  /** Whether the latest tick found that all members take part. */
  boolean areAllAble() {
    return areAllAble;
  }

  /** The secret that the latest tick verified. */
  Optional<VerifiedSecret> secret() {
    return latest;
  }
}
