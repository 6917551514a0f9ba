package io.novakms.sync.claim;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.Sha256;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.VectorClock;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.claim.ChangeFunction.Present;
import io.novakms.sync.claim.ChangeFunction.Result;
import io.novakms.sync.claim.ChangeFunction.Seen;
import io.novakms.sync.claim.ChangeFunction.Written;
import io.novakms.sync.claim.KeyTurns.Turn;
import io.novakms.sync.claim.Operation.Decided;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.sync.push.ReplicatedWrites;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Writes that take effect only where their condition holds, and reads of what a majority of the
 * members has decided. Linearizable for each key, at whatever nodes they are asked for: of all
 * writes that start from the same state one takes effect at most, and nothing that was answered is
 * undone by the others. Safe for use by many threads.
 *
 * <p>Each waits as long as {@link KeyTurns} allows. Plain writes go on by {@link
 * io.novakms.sync.push.ReplicatedWrites}, which takes part by itself where it meets a conditional
 * one.
 *
 * <p>The operations on one key wait for each other here, so that a node does not overtake itself.
 *
 * <p>A decided record is stored here, and pushed like any other. If any member may keep a journal,
 * or more than a majority is to hold it, the answer waits for that as that of a plain write does:
 * some members accept only in memory, and snapshots and debts count only records. A plain write
 * that met a promise always waits.
 */
public final class ConditionalWrites implements ClaimedKeys {
  private final Claims claims;
  private final ReplicatedWrites writes;
  private final boolean isJournalled;
  private final WriteConcern concern;
  private final KeyTurns turns;
  private final LongAdder conflicts = new LongAdder();
  private final LongAdder undecided = new LongAdder();

  /**
   * Writes that were not asked for yet.
   *
   * @param writes stores and pushes what more than this node has to hold
   * @param isJournalled whether this node keeps a journal
   * @param settings the least write concern, and how long an operation may take
   */
  public ConditionalWrites(
      Claims claims, ReplicatedWrites writes, boolean isJournalled, KmsConfig.Writes settings) {
    this.claims = claims;
    this.writes = writes;
    this.isJournalled = isJournalled;
    this.concern = settings.concern().atLeast(WriteConcern.MAJORITY);
    this.turns = new KeyTurns(claims, settings.timeout(), this::lost);
  }

  /**
   * A write to decide and store.
   *
   * @param awaited how many stores must hold it before the response
   * @param alwaysWaits whether that applies even if no member keeps a journal
   * @param result makes the result from the decision and the number of its holders
   */
  private record Job<T>(
      Turn turn,
      WriteConcern awaited,
      boolean alwaysWaits,
      BiFunction<Decided, Integer, T> result) {}

  /**
   * Writes or deletes a value where the condition holds. Returns once a majority of the members has
   * the outcome; what was written can be read at this node then.
   *
   * @param secret of the request's permit; the value is sealed under a key of it
   * @return {@link Outcome.Written}, also where an earlier request with the same id did it; or
   *     {@link Outcome.Conflict}, and this request has changed nothing then, and never will
   * @throws UndecidedException where too few members answer in time, a member knows no conditional
   *     writes, or too many keys are in use by them; the message names the members. It may still
   *     take effect: the same request with the same id, at any node, ends as if it had been sent
   *     once
   * @throws io.novakms.store.StoreFullException where there is no room for it; nothing has changed
   * @throws KmsException UNAVAILABLE where the cluster has another master secret by now
   */
  public Outcome write(VerifiedSecret secret, ConditionalWrite write) {
    return writeAll(secret, List.of(write)).getFirst().get();
  }

  /**
   * Performs writes of one app to distinct keys, each as {@link #write} does. They share their
   * messages, one journal sync and one push.
   *
   * @return the outcome or the failure of each write, in the same order
   */
  public List<Attempt<Outcome>> writeAll(VerifiedSecret secret, List<ConditionalWrite> all) {
    writes.requireResponsiveDisk();
    requireAble();
    RecordsUnderSecret stored = claims.member.current(secret);
    List<Attempt<Job<Outcome>>> jobs = new ArrayList<>();
    long pendingBytes = 0;
    for (ConditionalWrite write : all) {
      try {
        if (write.value().isPresent()) {
          ConditionalWrite.SealedValue value = write.value().get();
          pendingBytes +=
              stored.requireRoom(
                  write.app(), write.key(), value.ciphertext(), value.ttlMs(), pendingBytes);
        }
        jobs.add(Attempt.of(() -> job(secret, write)));
      } catch (KmsException e) {
        jobs.add(Attempt.failed(e));
      }
    }
    return run(secret, jobs);
  }

  private Job<Outcome> job(VerifiedSecret secret, ConditionalWrite write) {
    RecordKey recordKey = new RecordKey(write.app(), write.key());
    ChangeFunction change = new ChangeFunction.Change(id(write), write);
    if (change.afterMs() >= claims.member.latestBallotMs()) {
      throw lost("'once.sent_at_ms' is too far in the future; correct the client's clock");
    }
    WriteConcern awaited = concern.atLeast(write.concern());
    return new Job<>(
        new Turn(recordKey, change, claims.context.ticker().nanos()),
        awaited,
        awaited == WriteConcern.ALL,
        (decided, replicas) -> outcome(secret, recordKey, decided, replicas));
  }

  private Outcome outcome(
      VerifiedSecret secret, RecordKey recordKey, Decided decided, int replicas) {
    if (decided.result() instanceof Written done) {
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
    return switch (result) {
      case ChangeFunction.Gone gone -> new Outcome.Expired(gone.live());
      case ChangeFunction.Refused(Effect refusal) ->
          new Outcome.Refused(refusal.version(), refusal.atMs());
      default -> new Outcome.Conflict(((Present) result).live());
    };
  }

  /**
   * The live value that a majority of the members has decided; it is merged here, too.
   *
   * @return empty where it is decided that there is none
   * @throws UndecidedException where too few members answer in time
   * @throws KmsException UNAVAILABLE where the cluster has another master secret by now
   */
  @Override
  public Optional<DataRecord> read(VerifiedSecret secret, AppId app, String key) {
    requireAble();
    RecordKey recordKey = new RecordKey(app, key);
    Turn turn = new Turn(recordKey, new ChangeFunction.Read(), claims.context.ticker().nanos());
    decide(secret, List.of(turn));
    Decided decided = turn.decided();
    decided.record().ifPresent(record -> claims.commitIfThereIsRoom(secret, recordKey, record));
    return ((Seen) decided.result()).live();
  }

  /** Returns this member's part in fresh reads. */
  public OwnCopies copies() {
    return new OwnCopies(claims, turns::isTaken, isJournalled);
  }

  @Override
  public void beginWrite(AppId app, String key) {
    claims.member.shown.countWrite(new RecordKey(app, key), 1);
  }

  @Override
  public void endWrite(AppId app, String key, Optional<DataRecord> held) {
    RecordKey recordKey = new RecordKey(app, key);
    held.ifPresent(record -> claims.member.settled.add(recordKey, record));
    claims.member.shown.countWrite(recordKey, -1);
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
  public List<Attempt<Replicated>> settleAll(List<Unsettled> all) {
    requireAble();
    VerifiedSecret secret =
        claims.secret().orElseThrow(() -> lost("the master secret is not verified yet"));
    return run(secret, all.stream().map(write -> Attempt.of(() -> settling(write))).toList());
  }

  private Job<Replicated> settling(Unsettled write) {
    DataRecord record = write.record();
    ChangeFunction change = new ChangeFunction.Replace(record, write.earlier());
    Turn turn = new Turn(new RecordKey(write.app(), record.key()), change, write.askedAt());
    return new Job<>(
        turn, write.concern(), true, (decided, replicas) -> settled(record, decided, replicas));
  }

  private Replicated settled(DataRecord record, Decided decided, int replicas) {
    if (decided.result() instanceof Written) {
      // It may have been replaced by one that had seen it.
      Optional<DataRecord> stored =
          decided.record().filter(now -> now.valueVersion().equals(record.valueVersion()));
      return new Replicated(stored.orElse(record), replicas);
    }
    throw lost("another write came in between; this one may have been replaced by it");
  }

  /**
   * The members that are known not to take part. While there is one, nothing is decided here, and
   * keys that are written once take plain writes. Costs nothing that a write would notice.
   */
  public Set<Wallet> unable() {
    return claims.natives.seenOrTold(claims.peers.get());
  }

  /** How this went since the start, and what it takes now. */
  public ClaimCounts counts() {
    return new ClaimCounts(
        conflicts.sum(),
        undecided.sum(),
        claims.network.rounds(),
        claims.memory.keys(),
        claims.memory.bytes(),
        claims.recovery.state().isCaughtUp());
  }

  /** Returns why this node refuses conditional writes, however many members take part. */
  public Optional<Refusal> obstacle() {
    claims.know();
    String changing =
        "several members left at once; conditional writes wait until all nodes know it";
    Optional<Refusal> membersLeft = Optional.of(new Refusal("members_left", changing));
    return nativeMembers().or(() -> membersLeft.filter(_ -> claims.recovery.isChanging()));
  }

  private Optional<Refusal> nativeMembers() {
    return Optional.of(unable())
        .filter(lacking -> !lacking.isEmpty())
        .map(lacking -> "these members run a release without conditional writes: " + lacking)
        .map(why -> new Refusal("native_members", why));
  }

  private void requireAble() {
    obstacle().ifPresent(this::refuse);
  }

  private void decide(VerifiedSecret secret, List<Turn> all) {
    turns.run(secret, all);
    // The members' responses may have named a native member that this node cannot reach.
    nativeMembers().ifPresent(this::refuse);
  }

  private void refuse(Refusal obstacle) {
    throw lost(obstacle.why());
  }

  private UndecidedException lost(String why) {
    undecided.increment();
    return new UndecidedException(
        why + ". It may still take effect; repeating it is safe" + awaitedConsent());
  }

  /** Decides the jobs that have not failed yet, and stores and pushes their records together. */
  private <T> List<Attempt<T>> run(VerifiedSecret secret, List<Attempt<Job<T>>> jobs) {
    decide(secret, jobs.stream().flatMap(job -> job.result().stream()).map(Job::turn).toList());
    Commits commits = new Commits(secret);
    List<Attempt<Supplier<T>>> results =
        jobs.stream().map(job -> Attempt.of(() -> commits.add(job.get()))).toList();
    commits.push();
    return results.stream().map(result -> Attempt.of(() -> result.get().get())).toList();
  }

  /** The decided records of one request. */
  private final class Commits {
    private final VerifiedSecret secret;
    private final boolean mayHaveJournal = isJournalled || claims.journals.mayExist();
    private final List<ReplicatedWrites.Write> awaited = new ArrayList<>();
    private List<Attempt<Optional<Replicated>>> held;
    private boolean isPushDue;

    Commits(VerifiedSecret secret) {
      this.secret = secret;
    }

    /** Adds the record of {@code job}, if any. The result is available after {@link #push}. */
    <T> Supplier<T> add(Job<T> job) {
      Decided decided = job.turn().decided();
      RecordKey recordKey = job.turn().recordKey;
      if (decided.result() instanceof Written && decided.record().isPresent()) {
        DataRecord record = decided.record().get();
        if (mayHaveJournal || job.alwaysWaits()) {
          int index = awaited.size();
          Runnable commit = () -> claims.commitForAcknowledgement(secret, recordKey, record);
          awaited.add(
              ReplicatedWrites.Write.decided(recordKey.app(), record, job.awaited(), commit));
          return () ->
              job.result().apply(decided, storing(held.get(index)::get).orElseThrow().replicas());
        }
        isPushDue |= storing(() -> claims.commitWithoutPush(secret, recordKey, record));
      }
      return () -> job.result().apply(decided, decided.replicas());
    }

    void push() {
      if (isPushDue) {
        claims.push.pushSoon();
      }
      held = awaited.isEmpty() ? List.of() : writes.holdAll(awaited, Optional.empty());
    }

    private <T> T storing(Supplier<T> work) {
      try {
        return work.get();
      } catch (KmsException e) {
        if (e.code().equals(ReplicatedWrites.NOT_REPLICATED)) {
          throw new KmsException(e.kind(), e.code(), e.getMessage() + awaitedConsent(), null);
        }
        throw undecidedIfFull(e);
      }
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
