package io.novakms.sync.claim;

import io.novakms.crypto.Sha256;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.message.WriteName;
import io.novakms.message.WriteTrace;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.EarlierSeals;
import io.novakms.sync.claim.EarlierAttempts.PlainAttempt;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** What an operation wants of a key, and what follows from what a majority has. */
interface ChangeFunction {
  /** What is to be done next. */
  sealed interface Step {}

  /** The operation is over: {@code result} was decided before. */
  record End(Result result) implements Step {}

  /** A proposal; {@code result} holds once a majority accepted it. */
  record Propose(Optional<DataRecord> record, RecentWrites past, Result result) implements Step {
    /** Returns whether it is the operation's own write, which takes effect at {@code ballotMs}. */
    boolean writesAt(long ballotMs) {
      return result instanceof Written written && written.effect().atMs() == ballotMs;
    }
  }

  /** How an operation ends. */
  sealed interface Result {}

  /** It took effect, as a record with that time and version. */
  record Written(Effect effect) implements Result {}

  /** There is {@code live}, after the writes of {@code past}. */
  record Seen(Optional<DataRecord> live, RecentWrites past) implements Result {}

  /** It changes nothing; there is {@code live}. */
  record Present(Optional<DataRecord> live) implements Result {}

  /** An earlier attempt was refused as {@code refusal} says, and the key has changed since. */
  record Refused(Effect refusal) implements Result {}

  /** An earlier attempt wrote a value with a TTL; there is {@code live} instead by now. */
  record Gone(Optional<DataRecord> live) implements Result {}

  /** Its id belongs to a different request. */
  record Reused() implements Result {}

  /** Whether it took effect can't be told any more. */
  record Unknown() implements Result {}

  /**
   * What follows from {@code found} under a ballot of {@code timeMs}.
   *
   * @param clock that of the record to propose
   * @param sentMs the time of the first proposal of this operation; {@link Long#MAX_VALUE} where
   *     there was none
   */
  Step decide(Found found, long timeMs, VectorClock clock, long sentMs);

  /** Returns the name under which members report what they know of earlier attempts. */
  default WriteName name() {
    return WriteName.NONE;
  }

  /** Returns the time that every ballot of this operation must exceed. */
  default long afterMs() {
    return 0;
  }

  /** Returns whether {@link #answer} can end this operation at all. */
  default boolean canShareRead() {
    return true;
  }

  /** Ends a write whose plain attempt {@code record} was, or may have been, replaced. */
  private static Step replaced(
      PlainAttempt plain,
      Found found,
      long timeMs,
      VectorClock clock,
      DataRecord record,
      EarlierSeals earlier) {
    if (plain == PlainAttempt.UNKNOWN) {
      return new End(new Unknown());
    }
    String version = earlier.versionOf(found.trace().earlierMark()).orElse(record.valueVersion());
    Effect effect = new Effect(found.trace().heldMs(), version);
    RecentWrites past = found.whole(timeMs).with(KeyHistory.claimed(record), effect, timeMs);
    return new Propose(found.at(timeMs, clock), past, new Written(effect));
  }

  /** Proposes what is there once more, so that nobody can be told something else afterwards. */
  private static Propose again(Found found, long timeMs, VectorClock clock, Result result) {
    return new Propose(found.at(timeMs, clock), found.whole(timeMs), result);
  }

  /**
   * What follows from what was seen after the operation began; empty where only an operation of its
   * own can tell.
   */
  default Optional<Result> answer(Seen seen) {
    return Optional.empty();
  }

  /** Reads the value. */
  record Read() implements ChangeFunction {
    @Override
    public Optional<Result> answer(Seen seen) {
      return Optional.of(seen);
    }

    @Override
    public Step decide(Found found, long timeMs, VectorClock clock, long sentMs) {
      Result result = new Seen(found.live(timeMs), found.whole(timeMs));
      return found.isSettled() ? new End(result) : again(found, timeMs, clock, result);
    }
  }

  /** Writes or deletes the value where a condition holds; under the name {@code id}. */
  record Change(String id, ConditionalWrite write) implements ChangeFunction {
    @Override
    public WriteName name() {
      WriteIdentity identity = write.identity();
      boolean isRepeatable = write.id().isPresent() || identity.once().isPresent();
      byte[] hash = Sha256.of(id.getBytes(StandardCharsets.UTF_8));
      return new WriteName(
          isRepeatable ? ByteBuffer.wrap(hash).getLong() : 0,
          plainCall().isPresent() ? write.record(0, VectorClock.EMPTY).mark() : 0,
          plainCall().isPresent() ? identity.earlier().marks() : List.of());
    }

    @Override
    public long afterMs() {
      // Later than any record of a delayed first attempt, and than the time that it checks from.
      return plainCall()
          .map(Once::latestMs)
          .or(() -> write.identity().retry().map(Once::sentAtMs))
          .orElse(0L);
    }

    @Override
    public boolean canShareRead() {
      return !recordsRefusal() && (write.identity().isConditional() || write.value().isEmpty());
    }

    @Override
    public Optional<Result> answer(Seen seen) {
      KeyHistory history = new KeyHistory(seen.past());
      long afterMs = write.identity().version().map(history::lastSeenMs).orElse(-1L);
      boolean isComplete =
          write.id().isEmpty()
              || write.identity().isFirstAttempt()
              || history.gapMs() <= Math.max(0, afterMs);
      boolean isNew =
          isComplete
              && seen.past().of(id).isEmpty()
              && seen.past().of(KeyHistory.refusal(id)).isEmpty();
      boolean isOver = canShareRead() && isNew && !fits(seen.live());
      return isOver ? Optional.of(new Present(seen.live())) : Optional.empty();
    }

    @Override
    public Step decide(Found found, long timeMs, VectorClock clock, long sentMs) {
      RecentWrites past = found.whole(timeMs);
      KeyHistory history = new KeyHistory(past);
      Optional<DataRecord> live = found.live(timeMs);
      DataRecord record = write.record(timeMs, clock);
      Optional<Result> known = known(history, record, live, sentMs);
      if (known.isPresent()) {
        return again(found, timeMs, clock, known.get());
      }
      EarlierAttempts earlier = new EarlierAttempts(history, found.trace(), timeMs);
      // A version is never current again, so a write that still finds it has not taken effect.
      boolean isProvenNew = write.identity().version().isPresent() && fits(live);
      if (!isProvenNew && earlier.mayBeForgotten(write, sentMs)) {
        return new End(new Unknown());
      }
      PlainAttempt plain =
          plainCall()
              .map(once -> earlier.ofPlainWrite(once.earliestMs(), false))
              .orElse(PlainAttempt.INEFFECTIVE);
      if (plain != PlainAttempt.INEFFECTIVE) {
        return replaced(plain, found, timeMs, clock, record, write.identity().earlier());
      }
      if (fits(live)) {
        Effect effect = new Effect(timeMs, record.valueVersion(), write.identity().fingerprint());
        return new Propose(Optional.of(record), past.with(id, effect, timeMs), new Written(effect));
      }
      if (recordsRefusal()) {
        Effect refusal = new Effect(timeMs, version(live), write.identity().fingerprint());
        return new Propose(
            found.at(timeMs, clock),
            past.with(KeyHistory.refusal(id), refusal, timeMs),
            new Present(live));
      }
      return found.isSettled()
          ? new End(new Present(live))
          : again(found, timeMs, clock, new Present(live));
    }

    /** Returns the outcome that the history has for this request, if it has one. */
    private Optional<Result> known(
        KeyHistory history, DataRecord record, Optional<DataRecord> live, long sentMs) {
      RecentWrites past = history.past();
      Optional<Effect> former = past.of(id);
      Optional<Effect> refusal = past.of(KeyHistory.refusal(id));
      if (former.or(() -> refusal).filter(this::isOfAnotherRequest).isPresent()) {
        return Optional.of(new Reused());
      }
      // With once, every attempt makes a record of the same name.
      WriteIdentity identity = write.identity();
      Optional<Effect> effect =
          former.or(() -> identity.once().flatMap(_ -> history.of(record, identity.earlier())));
      if (effect.isPresent()) {
        boolean isLease = identity.isConditional() && !record.isTombstone() && record.ttlMs() > 0;
        boolean isGone =
            effect.get().atMs() < sentMs && !version(live).equals(effect.get().version());
        return Optional.of(isLease && isGone ? new Gone(live) : new Written(effect.get()));
      }
      return refusal.map(
          then -> then.version().equals(version(live)) ? new Present(live) : new Refused(then));
    }

    private boolean isOfAnotherRequest(Effect effect) {
      return !effect.request().isEmpty()
          && !effect.request().equals(write.identity().fingerprint());
    }

    /**
     * Returns whether a refusal must enter the history, because a delayed attempt could otherwise
     * succeed later. A first attempt has none before it, and a replaced version does not return.
     */
    private boolean recordsRefusal() {
      WriteIdentity identity = write.identity();
      return identity.once().isPresent()
          ? identity.retry().isPresent()
          : write.id().isPresent() && identity.version().isEmpty();
    }

    /** Returns the call if its first attempt may have been a plain write. */
    private Optional<Once> plainCall() {
      WriteIdentity identity = write.identity();
      return identity.retry().filter(once -> !identity.isConditional() && write.id().isEmpty());
    }

    /** Whether the condition holds for {@code live}; there is nothing to delete where none is. */
    boolean fits(Optional<DataRecord> live) {
      return write.condition().holds(live) && (write.value().isPresent() || live.isPresent());
    }

    private static String version(Optional<DataRecord> live) {
      return live.map(DataRecord::valueVersion).orElse("");
    }
  }

  /**
   * Goes on with this node's plain write {@code record}, which members did not count.
   *
   * @param isUnseen whether a majority has confirmed the record to no read, and never will
   */
  record Replace(DataRecord record, EarlierSeals earlier, boolean isUnseen)
      implements ChangeFunction {
    Replace(DataRecord record, EarlierSeals earlier) {
      this(record, earlier, false);
    }

    /** Returns this write for a round that has found it to be unseen. */
    Replace unseen() {
      return new Replace(record, earlier, true);
    }

    /** Returns whether the member that gave {@code trace} is known not to have stored it. */
    boolean wasNeverHeld(WriteTrace trace) {
      return record.mark() != 0
          && trace.heldMs() == 0
          && trace.heldSinceMs() < record.updatedAtMs();
    }

    @Override
    public WriteName name() {
      return new WriteName(0, record.mark(), List.of());
    }

    @Override
    public boolean canShareRead() {
      return false;
    }

    @Override
    public Step decide(Found found, long timeMs, VectorClock clock, long sentMs) {
      RecentWrites past = found.whole(timeMs);
      KeyHistory history = new KeyHistory(past);
      Optional<Effect> former = history.of(record, earlier);
      if (former.isPresent()) {
        return again(found, timeMs, clock, new Written(former.get()));
      }
      String name = KeyHistory.claimed(record);
      // A retry of this deletion may have told its client that there was nothing to delete.
      PlainAttempt plain =
          past.of(KeyHistory.refusal(name)).isPresent()
              ? PlainAttempt.UNKNOWN
              : new EarlierAttempts(history, isUnseen ? WriteTrace.NONE : found.trace(), timeMs)
                  .ofPlainWrite(record.updatedAtMs(), !isUnseen);
      if (plain != PlainAttempt.INEFFECTIVE) {
        return replaced(plain, found, timeMs, clock, record, earlier);
      }
      DataRecord later =
          new DataRecord(record.key(), record.ciphertext(), clock, timeMs, record.ttlMs());
      Effect effect = new Effect(timeMs, record.valueVersion());
      return new Propose(Optional.of(later), past.with(name, effect, timeMs), new Written(effect));
    }
  }
}
