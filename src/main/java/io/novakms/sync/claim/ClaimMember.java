package io.novakms.sync.claim;

import io.novakms.message.Ballot;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimPageResponse;
import io.novakms.message.ClaimPageResponse.KeyClaim;
import io.novakms.message.ClaimRequest;
import io.novakms.message.ClaimResponse;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.DeltaRequest;
import io.novakms.message.KeyIds;
import io.novakms.message.Predecessor;
import io.novakms.message.ProposalData;
import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.message.StoredRecord;
import io.novakms.message.UncountedWrites;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.claim.ClaimMemory.Kept;
import io.novakms.sync.claim.ClaimMemory.Promise;
import java.lang.invoke.VarHandle;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * One member's part in claims: it promises, accepts, and says what it has. It does so only while it
 * has all records and forgot no claim. Safe for use by many threads; waits for nothing.
 *
 * <p>A plain write and a promise see each other whatever their order: the write is stored before
 * {@link #isClaimed} looks for a promise, and a promise is kept before the store is read.
 */
final class ClaimMember {
  private static final int PAGE_KEYS = 256;
  private static final int PAGE_BYTES = 1 << 20;

  /** What an id takes in a page. */
  private static final int ID_BYTES = 40;

  final ShownRecords shown;
  final SettledRecords settled;
  final WriteTraces traces;
  final CatchUp records;
  final ClaimMemory memory;
  final ClaimRecovery recovery;
  final Clock clock;

  /** Those of claims, which end with the process. */
  final KnownIncarnations incarnations;

  private final DataStore store;
  private final RecordIntake intake;
  private final Duration ahead;

  // Guarded by the lock of this object.
  private UUID epoch;

  ClaimMember(
      DataStore store,
      RecordIntake intake,
      CatchUp records,
      KnownIncarnations incarnations,
      ClaimMemory memory,
      ClaimRecovery recovery,
      Clock clock,
      Duration ahead) {
    this.store = store;
    this.traces = new WriteTraces(store.replaced(), clock, memory.ticker(), memory.writer);
    this.shown = new ShownRecords(clock, traces::startMs);
    this.settled = new SettledRecords(memory.ticker());
    this.intake = intake;
    this.records = records;
    this.incarnations = incarnations;
    this.memory = memory;
    this.recovery = recovery;
    this.clock = clock;
    this.ahead = ahead;
    this.epoch = store.feed().epoch();
  }

  /**
   * Answers a claim, or a proposal.
   *
   * @throws KmsException UNAVAILABLE where it may have forgotten something
   */
  ClaimResponse answer(VerifiedSecret secret, ClaimRequest request) {
    RecordsUnderSecret stored = current(secret);
    incarnations.learn(request.view());
    if (!takesPart(secret, request.recordKey().isLedger())) {
      throw new KmsException(Kind.UNAVAILABLE, "this node has not caught up with the others yet");
    }
    return request.proposal().isPresent()
        ? accept(secret, request.recordKey(), request.proposal().get())
        : promise(stored, request);
  }

  /** Returns whether this member answers claims: of ledgers and key records, or of apps' keys. */
  boolean takesPart(VerifiedSecret secret, boolean isLedger) {
    boolean hasClaims = isLedger ? recovery.hasClaimsOfLedgers() : recovery.state().isCaughtUp();
    return hasClaims && records.voting(secret.hash()).isCaughtUp();
  }

  private ClaimResponse promise(RecordsUnderSecret stored, ClaimRequest request) {
    RecordKey recordKey = request.recordKey();
    Promise promise = new Promise(Verdict.DONE, 0);
    if (request.ballot().isPresent()) {
      Ballot ballot = request.ballot().get();
      if (ballot.timeMs() > latestBallotMs()) {
        return refusal(Verdict.AHEAD, clock.millis());
      }
      RecordStamp held = RecordStamp.of(stored.record(recordKey.app(), recordKey.key()));
      if (ballot.timeMs() <= held.atMs()) {
        return refusal(Verdict.LATER, held.atMs());
      }
      // A write in progress here may take effect at a later time, so reads must not count it.
      promise =
          memory.promise(recordKey, ballot, shown.isWriting(recordKey) ? RecordStamp.NONE : held);
    }
    if (promise.verdict() != Verdict.DONE) {
      return refusal(promise.verdict(), promise.formerMs());
    }
    // The proposal before the record: it goes from one place to the other.
    Proposal accepted = memory.of(recordKey).accepted();
    Optional<DataRecord> record = shown.showToClaim(stored, recordKey);
    long latest = record.map(DataRecord::updatedAtMs).orElse(0L);
    if (request.ballot().filter(ballot -> ballot.timeMs() <= latest).isPresent()) {
      return refusal(Verdict.LATER, latest);
    }
    // The write before the promise, because a write's claim is promised before the write ends.
    long writingMs = shown.isWriting(recordKey) ? latest + 1 : 0;
    Ballot promised = memory.of(recordKey).promised();
    boolean isOwn = request.ballot().filter(promised::equals).isPresent();
    return new ClaimResponse(
        incarnations.own(),
        Verdict.DONE,
        // A time after the record's keeps the caller from returning it without a proposal.
        Math.max(writingMs, isOwn ? promise.formerMs() : promised.timeMs()),
        record.map(StoredRecord::toJson),
        Optional.of(accepted).filter(one -> one != Proposal.NONE).map(Proposal::toData),
        traces.trace(request, record));
  }

  private ClaimResponse accept(VerifiedSecret secret, RecordKey recordKey, ProposalData data) {
    Verdict verdict = memory.accept(recordKey, read(secret, recordKey, data));
    return verdict == Verdict.DONE
        ? new ClaimResponse(incarnations.own(), Verdict.DONE, 0)
        : refusal(verdict, memory.of(recordKey).promised().timeMs());
  }

  private ClaimResponse refusal(Verdict verdict, long latestMs) {
    return new ClaimResponse(incarnations.own(), verdict, latestMs);
  }

  /**
   * The proposal that a member sent.
   *
   * @throws KmsException BAD_REQUEST where its record is none of that key
   */
  Proposal read(VerifiedSecret secret, RecordKey recordKey, ProposalData data) {
    return new Proposal(
        data.ballot(), data.record().map(json -> read(secret, recordKey, json)), data.past());
  }

  /** The record of {@code recordKey} that a member sent; as {@link #read}. */
  DataRecord read(VerifiedSecret secret, RecordKey recordKey, JsonNode json) {
    DataRecord record = intake.read(secret, recordKey.app(), json);
    if (!record.key().equals(recordKey.key())) {
      throw new KmsException(Kind.BAD_REQUEST, "the record has another key");
    }
    return record;
  }

  /** Merges the records and request ids of keys that another member keeps claims for. */
  void take(VerifiedSecret secret, ClaimPageResponse page, Wallet from) {
    if (page.memory().isCaughtUp()) {
      traces.inherit(page.sinceMs());
    }
    ObjectNode data = JsonNodeFactory.instance.objectNode();
    for (KeyClaim claim : page.claims()) {
      traces.ids.merge(claim.recordKey(), claim.ids());
      String app = claim.recordKey().app().toString();
      claim.record().ifPresent(record -> data.withArrayProperty(app).add(record));
    }
    intake.take(secret, new RecordData(data), from);
  }

  /** Answers a member without memory with a page of what is kept here. */
  ClaimPageResponse page(VerifiedSecret secret, ClaimPageRequest request) {
    RecordsUnderSecret stored = current(secret);
    incarnations.learn(request.view());
    // Before the claims are read: what lets this node catch up is in them first.
    MemoryState state = recovery.state();
    List<Map.Entry<RecordKey, Kept>> kept = memory.after(request.after(), PAGE_KEYS);
    List<KeyClaim> page = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<RecordKey, Kept> one : kept) {
      RecordKey recordKey = one.getKey();
      Proposal accepted = one.getValue().accepted();
      Optional<DataRecord> record = stored.record(recordKey.app(), recordKey.key());
      KeyIds ids = traces.ids.of(recordKey);
      bytes += (long) ID_BYTES * ids.firstClaims().size();
      bytes += record.map(DataRecord::chargedBytes).orElse(0);
      bytes += accepted.record().map(DataRecord::chargedBytes).orElse(0);
      if (bytes > PAGE_BYTES && !page.isEmpty()) {
        return new ClaimPageResponse(state, page, true, traces.memorySinceMs());
      }
      page.add(
          new KeyClaim(
              recordKey,
              one.getValue().promised().timeMs(),
              record.map(StoredRecord::toJson),
              Optional.of(accepted).filter(held -> held != Proposal.NONE).map(Proposal::toData),
              ids));
    }
    return new ClaimPageResponse(state, page, kept.size() == PAGE_KEYS, traces.memorySinceMs());
  }

  /** Whether this member, which stored a plain write by now, promised something later. */
  boolean isClaimed(RecordKey recordKey, long timeMs) {
    VarHandle.fullFence();
    return timeMs <= forgottenMs() || timeMs <= memory.of(recordKey).promised().timeMs();
  }

  /**
   * Says in the answer to a delta which writes don't count as held here; all its records are stored
   * by now.
   */
  void judge(VerifiedSecret secret, JsonNode delta, ObjectNode answer) {
    // What was stored is seen by whoever promises something later than this looks.
    VarHandle.fullFence();
    long forgottenMs = forgottenMs();
    if (memory.isEmpty() && forgottenMs < 0) {
      return;
    }
    Map<RecordKey, Long> promises = new HashMap<>();
    for (RecordKey recordKey : RecordData.times(delta).keySet()) {
      long promisedMs = memory.of(recordKey).promised().timeMs();
      if (promisedMs > 0) {
        promises.put(recordKey, promisedMs);
        // What was proposed may be in the store with it, and takes no more room then.
        settle(secret, recordKey);
      }
    }
    new UncountedWrites(forgottenMs, promises, Map.of()).writeTo(answer);
  }

  /** Returns the records that a delta is about to meet here; none if its sender has no use. */
  Map<RecordKey, Predecessor> predecessors(VerifiedSecret secret, JsonNode delta) {
    Map<RecordKey, Predecessor> held = new LinkedHashMap<>();
    if (delta.has(DeltaRequest.TELL_EPOCH)) {
      RecordsUnderSecret stored = store.under(secret.hash());
      RecordData.times(delta)
          .forEach(
              (key, pushedMs) ->
                  shown.predecessor(stored, key, pushedMs).ifPresent(one -> held.put(key, one)));
    }
    return held;
  }

  /**
   * Gives a plain write of this node the time {@code timeMs}, unless a read or a claim may have
   * seen it with its present time: it would then take effect twice.
   *
   * @param isHiddenEnough tells whether every majority includes a member that has not shown the
   *     write and never will, given whether this node is such a member
   * @return the write with its new time
   */
  Optional<DataRecord> restamp(
      VerifiedSecret secret,
      AppId app,
      DataRecord write,
      long timeMs,
      Predicate<Boolean> isHiddenEnough) {
    RecordsUnderSecret stored = current(secret);
    RecordKey recordKey = new RecordKey(app, write.key());
    return shown.whileHidden(
        recordKey,
        write,
        isShown ->
            isHiddenEnough.test(!isShown && !isClaimed(recordKey, write.updatedAtMs()))
                ? Optional.of(stored.restamp(app, write, timeMs))
                : Optional.empty());
  }

  /** Forgets the request ids, and the shown and settled records, that are no longer needed. */
  void sweep() {
    traces.ids.sweep(clock.millis());
    shown.sweep();
    settled.sweep();
  }

  /** Returns whether every ballot that a former process may have promised is in the past. */
  boolean haveForgottenClaimsEnded() {
    return forgottenMs() < clock.millis();
  }

  /** As {@link ClaimRecovery#forgottenMs}, even if the clock was behind at the start. */
  private long forgottenMs() {
    long untilMs = recovery.forgottenMs();
    return untilMs < 0 ? untilMs : Math.max(untilMs, traces.startMs() + ahead.toMillis());
  }

  /** Returns the latest time that a ballot may have now. */
  long latestBallotMs() {
    return clock.millis() + ahead.toMillis();
  }

  /** Whether a proposal waits here that the store does not have. */
  boolean hides(VerifiedSecret secret, RecordKey recordKey) {
    return !memory.isEmpty() && !settle(secret, recordKey);
  }

  private boolean settle(VerifiedSecret secret, RecordKey recordKey) {
    return memory.settle(recordKey, current(secret).record(recordKey.app(), recordKey.key()));
  }

  /** The store of {@code secret}; what was kept for the records of another one is forgotten. */
  RecordsUnderSecret current(VerifiedSecret secret) {
    RecordsUnderSecret stored = store.under(secret.hash());
    UUID now = store.feed().epoch();
    synchronized (this) {
      if (!now.equals(epoch)) {
        epoch = now;
        memory.clear();
        settled.clear();
      }
    }
    return stored;
  }
}
