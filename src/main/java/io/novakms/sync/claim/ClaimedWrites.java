package io.novakms.sync.claim;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.Sha256;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.VectorClock;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.EarlierSeals;
import io.novakms.sync.SyncContext;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.claim.ChangeFunction.Present;
import io.novakms.sync.claim.ChangeFunction.Result;
import io.novakms.sync.claim.ChangeFunction.Seen;
import io.novakms.sync.claim.ChangeFunction.Written;
import io.novakms.sync.claim.Operation.Decided;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.sync.push.ReplicatedWrites;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Conditional writes and strong reads of this node's apps. Those of one key wait for each other
 * here, so that a node does not overtake itself.
 *
 * <p>A decided record is stored here, and pushed like any other. If any member may keep a journal,
 * or more than a majority is to hold it, the answer waits for that as that of a plain write does:
 * what members accepted is in their memory alone. A plain write that met a promise always waits.
 */
public final class ClaimedWrites implements ConditionalWrites, ClaimedKeys {
  private final Claims claims;
  private final ReplicatedWrites writes;
  private final boolean isJournalled;
  private final WriteConcern concern;
  private final WaitingRequests waiting;
  private final Duration timeout;

  /** The end of the operation of each key that is under way here. */
  private final ConcurrentMap<RecordKey, CompletableFuture<Void>> lanes = new ConcurrentHashMap<>();

  /** What those do that wait for it, by that end. */
  private final ConcurrentMap<CompletableFuture<Void>, Operation> looks = new ConcurrentHashMap<>();

  private final LongAdder conflicts = new LongAdder();
  private final LongAdder undecided = new LongAdder();

  /**
   * Writes that were not asked for yet.
   *
   * @param writes stores and pushes what more than this node has to hold
   * @param isJournalled whether this node keeps a journal
   * @param settings the least write concern, and how long an operation may take
   */
  public ClaimedWrites(
      Claims claims, ReplicatedWrites writes, boolean isJournalled, KmsConfig.Writes settings) {
    this.claims = claims;
    this.writes = writes;
    this.isJournalled = isJournalled;
    this.concern = settings.concern().atLeast(WriteConcern.MAJORITY);
    this.timeout = settings.timeout();
    SyncContext context = claims.context;
    this.waiting = new WaitingRequests(settings.timeout(), context.scheduler(), context.ticker());
  }

  @Override
  public Outcome write(VerifiedSecret secret, ConditionalWrite write) {
    requireAble();
    RecordsUnderSecret stored = claims.member.current(secret);
    write
        .value()
        .ifPresent(
            value ->
                stored.requireRoom(write.app(), write.key(), value.ciphertext(), value.ttlMs()));
    RecordKey recordKey = new RecordKey(write.app(), write.key());
    ChangeFunction change = new ChangeFunction.Change(id(write), write);
    if (change.afterMs() >= claims.member.latestBallotMs()) {
      throw lost("'once.sent_at_ms' is too far in the future; correct the client's clock");
    }
    Decided decided = decide(secret, recordKey, change);
    if (decided.result() instanceof Written done) {
      Optional<WriteConcern> awaited =
          Optional.of(concern.atLeast(write.concern()))
              .filter(
                  asked -> isJournalled || asked == WriteConcern.ALL || claims.journals.mayExist());
      int replicas = store(secret, recordKey, decided, awaited);
      return new Outcome.Written(done.effect().version(), done.effect().atMs(), replicas);
    }
    if (decided.result() instanceof ChangeFunction.Unknown) {
      undecided.increment();
      throw new UndecidedException(
          "the members no longer know whether this request took effect. Read the key with"
              + " consistent=true");
    }
    decided.record().ifPresent(record -> claims.commitIfThereIsRoom(secret, recordKey, record));
    return refusal(decided.result());
  }

  private Outcome refusal(Result result) {
    if (result instanceof ChangeFunction.Reused) {
      throw new KmsException(
          KmsException.Kind.BAD_REQUEST,
          "id_reused",
          "this 'id' named a different request for this key; use a new id for each request",
          null);
    }
    conflicts.increment();
    if (result instanceof ChangeFunction.Gone gone) {
      return new Outcome.Expired(gone.live());
    }
    if (result instanceof ChangeFunction.Refused earlier) {
      return new Outcome.Refused(earlier.refusal().version(), earlier.refusal().atMs());
    }
    return new Outcome.Conflict(((Present) result).live());
  }

  @Override
  public Optional<DataRecord> read(VerifiedSecret secret, AppId app, String key) {
    requireAble();
    RecordKey recordKey = new RecordKey(app, key);
    Decided decided = decide(secret, recordKey, new ChangeFunction.Read());
    decided.record().ifPresent(record -> claims.commitIfThereIsRoom(secret, recordKey, record));
    return ((Seen) decided.result()).live();
  }

  @Override
  public String awaitedConsent() {
    return claims.journals.awaitedConsent();
  }

  @Override
  public boolean areHeeded() {
    return claims.areAllAble();
  }

  @Override
  public boolean isClaimed(AppId app, DataRecord record) {
    return claims.member.isClaimed(new RecordKey(app, record.key()), record.updatedAtMs());
  }

  @Override
  public boolean isOpen(VerifiedSecret secret, AppId app, String key) {
    return claims.member.hides(secret, new RecordKey(app, key));
  }

  @Override
  public Optional<DataRecord> restamp(AppId app, DataRecord write, long timeMs, Set<Wallet> blind) {
    Predicate<Boolean> isHiddenEnough =
        isBlindHere -> {
          Set<Wallet> all = new HashSet<>(blind);
          if (isBlindHere) {
            all.add(claims.context.self().get());
          }
          return all.size() >= new Majority(claims.network.members().size()).recovery()
              && claims.network.quorum().isMetBy(all);
        };
    try {
      return claims
          .secret()
          .flatMap(secret -> claims.member.restamp(secret, app, write, timeMs, isHiddenEnough));
    } catch (KmsException e) {
      throw undecidedIfFull(e);
    }
  }

  @Override
  public Settled settle(AppId app, DataRecord record, EarlierSeals earlier, WriteConcern asked) {
    requireAble();
    VerifiedSecret secret =
        claims.secret().orElseThrow(() -> lost("the master secret is not verified yet"));
    RecordKey recordKey = new RecordKey(app, record.key());
    Decided decided = decide(secret, recordKey, new ChangeFunction.Replace(record, earlier));
    if (decided.result() instanceof Written) {
      int replicas = store(secret, recordKey, decided, Optional.of(asked));
      // It may have been replaced by one that had seen it.
      return new Settled(
          decided
              .record()
              .filter(now -> now.valueVersion().equals(record.valueVersion()))
              .orElse(record),
          replicas);
    }
    throw lost("another write came in between; this one may have been replaced by it");
  }

  @Override
  public Set<Wallet> unable() {
    return claims.able.lacking(claims.peers.get());
  }

  @Override
  public ClaimCounts counts() {
    return new ClaimCounts(
        conflicts.sum(),
        undecided.sum(),
        claims.network.rounds(),
        claims.memory.keys(),
        claims.memory.bytes(),
        claims.recovery.state().isCaughtUp());
  }

  private void requireNoOlderMember() {
    Set<Wallet> lacking = unable();
    if (!lacking.isEmpty()) {
      throw lost("these members run a release without conditional writes: " + lacking);
    }
  }

  private void requireAble() {
    requireNoOlderMember();
    claims.know();
    if (claims.recovery.isChanging()) {
      throw lost("several members left at once; conditional writes wait until all nodes know it");
    }
  }

  private Decided decide(VerifiedSecret secret, RecordKey recordKey, ChangeFunction change) {
    Decided decided = decideInTurn(secret, recordKey, change);
    // The members' responses may have named an older member that this node cannot reach.
    requireNoOlderMember();
    return decided;
  }

  private Decided decideInTurn(VerifiedSecret secret, RecordKey recordKey, ChangeFunction change) {
    if (!waiting.begin()) {
      throw lost(waiting.count() + " conditional writes are already waiting for other members");
    }
    long begun = claims.context.ticker().nanos();
    CompletableFuture<Void> over = new CompletableFuture<>();
    try {
      CompletableFuture<Void> before = lanes.putIfAbsent(recordKey, over);
      while (before != null) {
        if (!change.canShareRead()) {
          waiting
              .await(before.thenApply(ended -> true), left(begun))
              .orElseThrow(() -> lost("too many requests wait for this key"));
          before = lanes.putIfAbsent(recordKey, over);
          continue;
        }
        // Most of those that start together lose, and can be told so together.
        Operation look = look(secret, recordKey, before);
        Decided seen =
            waiting.await(look.result(), left(begun)).orElseThrow(() -> lost(look.whyUndecided()));
        Optional<Result> answer = change.answer((Seen) seen.result());
        if (answer.isPresent()) {
          waiting.answered();
          return new Decided(answer.get(), seen.record(), seen.replicas());
        }
        before = lanes.putIfAbsent(recordKey, over);
      }
      Operation operation = new Operation(secret, recordKey, change, claims.network);
      try {
        if (change instanceof ChangeFunction.Read) {
          operation.look();
        } else {
          operation.claim();
        }
        Decided decided =
            waiting
                .await(operation.result(), left(begun))
                .orElseThrow(() -> lost(operation.whyUndecided()));
        waiting.answered();
        return decided;
      } finally {
        operation.giveUp();
      }
    } finally {
      lanes.remove(recordKey, over);
      over.complete(null);
      waiting.end();
    }
  }

  private Duration left(long begun) {
    return timeout.minusNanos(claims.context.ticker().nanos() - begun);
  }

  /** The one look at a key of all that wait for the operation that ends with {@code before}. */
  private Operation look(
      VerifiedSecret secret, RecordKey recordKey, CompletableFuture<Void> before) {
    Operation look = new Operation(secret, recordKey, new ChangeFunction.Read(), claims.network);
    Operation shared = looks.putIfAbsent(before, look);
    if (shared != null) {
      return shared;
    }
    SyncContext context = claims.context;
    before.thenRunAsync(
        () -> {
          // Who comes later has not waited for it.
          looks.remove(before);
          look.look();
          // By then nobody waits for it any more.
          context.scheduler().after(timeout.multipliedBy(2), look::giveUp);
        },
        context.scheduler());
    return look;
  }

  private UndecidedException lost(String why) {
    undecided.increment();
    return new UndecidedException(
        why + ". It may still take effect; repeating it is safe" + awaitedConsent());
  }

  /**
   * Stores and pushes what was decided; returns how many members are known to have it.
   *
   * @param awaited in how many stores it has to be by then; empty where it is enough that a
   *     majority accepted it
   */
  private int store(
      VerifiedSecret secret, RecordKey recordKey, Decided decided, Optional<WriteConcern> awaited) {
    Optional<DataRecord> record = decided.record();
    if (record.isEmpty()) {
      return decided.replicas();
    }
    try {
      if (awaited.isPresent()) {
        Runnable commit = () -> claims.commitForAcknowledgement(secret, recordKey, record.get());
        return writes.hold(recordKey.app(), record.get(), awaited.get(), commit).replicas();
      }
      claims.commit(secret, recordKey, record.get());
      return decided.replicas();
    } catch (KmsException e) {
      throw undecidedIfFull(e);
    }
  }

  /** A 507 would say that nothing was stored, but other members already have the write. */
  private KmsException undecidedIfFull(KmsException failure) {
    return failure.kind() == KmsException.Kind.STORAGE_FULL ? lost(failure.getMessage()) : failure;
  }

  /** The name of a write; none that a client gives is another write's. */
  private String id(ConditionalWrite write) {
    if (write.id().isEmpty() && write.identity().once().isPresent()) {
      return KeyHistory.claimed(write.record(0, VectorClock.EMPTY), write.identity().earlier());
    }
    return write
        .id()
        .map(id -> "id " + Sha256.hexOf(id.getBytes(StandardCharsets.UTF_8)))
        .orElseGet(() -> "own " + claims.network.fresh());
  }
}
