package io.novakms.sync.claim;

import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.message.WriteTrace;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * What a majority of the members has under a key: the latest of all their records and the last
 * proposal that one of them accepted.
 *
 * @param record empty where there is none
 * @param past the writes that took effect until then
 * @param clock above all records that were answered
 * @param isSettled whether all have the same, and none promised anything later: then it was decided
 *     before, and needs no proposal
 * @param proposedMs the time of the last accepted proposal; 0 if there is none
 * @param trace what the members know of earlier attempts of the write that asked
 * @param clockMs values expire by this time if the ballot is later: a ballot may be in the future
 */
record Found(
    Optional<DataRecord> record,
    RecentWrites past,
    VectorClock clock,
    boolean isSettled,
    long proposedMs,
    WriteTrace trace,
    long clockMs) {
  /**
   * What a member has.
   *
   * @param promisedMs the time of its latest promise before it was asked
   */
  record Answer(
      Optional<DataRecord> record, Proposal accepted, long promisedMs, WriteTrace trace) {}

  /**
   * What follows from the answers of a majority.
   *
   * @param sentMs the time of the last proposal of the operation that asks; 0 where there was none
   */
  static Found among(Collection<Answer> answers, long sentMs) {
    Proposal last =
        answers.stream()
            .map(Answer::accepted)
            .max(Comparator.comparing(Proposal::ballot))
            .orElse(Proposal.NONE);
    Optional<DataRecord> found = last.record();
    VectorClock clock = found.map(DataRecord::version).orElse(VectorClock.EMPTY);
    for (Answer answer : answers) {
      found = isLater(answer.record(), found) ? answer.record() : found;
      clock = clock.max(answer.record().map(DataRecord::version).orElse(VectorClock.EMPTY));
    }
    boolean isSettled =
        isDecided(answers, last, found)
            ? last.ballot().timeMs() > sentMs
            : sentMs == 0 && isSame(answers, found);
    WriteTrace trace =
        answers.stream().map(Answer::trace).reduce(WriteTrace::and).orElse(WriteTrace.NONE);
    return new Found(
        found, last.past(), clock, isSettled, last.ballot().timeMs(), trace, Long.MAX_VALUE);
  }

  /**
   * Whether {@code found} is what the last accepted proposal proposed, and a store has it:
   * proposals wait beside the stores until a majority accepted them. Whoever promised something
   * later has seen it, or can't accept anything else.
   */
  private static boolean isDecided(
      Collection<Answer> answers, Proposal last, Optional<DataRecord> found) {
    return found
        .filter(last::isDecidedAs)
        .filter(record -> answers.stream().anyMatch(one -> isSame(one.record(), found)))
        .isPresent();
  }

  private static boolean isSame(Collection<Answer> answers, Optional<DataRecord> found) {
    long time = found.map(DataRecord::updatedAtMs).orElse(0L);
    return answers.stream()
        .allMatch(one -> one.promisedMs() <= time && isSame(one.record(), found));
  }

  private static boolean isSame(Optional<DataRecord> one, Optional<DataRecord> other) {
    return one.isPresent() == other.isPresent() && !isLater(one, other) && !isLater(other, one);
  }

  private static boolean isLater(Optional<DataRecord> one, Optional<DataRecord> other) {
    return one.isPresent() && (other.isEmpty() || one.get().isLaterThan(other.get()));
  }

  /**
   * The same, but not settled where the value has expired at {@code nowMs}. That is a change like
   * any other, which a majority has to accept: else a proposal that started from the value could
   * still be decided, or a slower clock show the value again, after it was reported absent.
   */
  Found asOf(long nowMs) {
    boolean hasExpired = record.filter(found -> found.isExpired(nowMs)).isPresent();
    return new Found(record, past, clock, isSettled && !hasExpired, proposedMs, trace, nowMs);
  }

  /**
   * Returns whether it is known that no write has taken effect from {@code timeMs} on. A read may
   * have given the record a later time, but it adds no write to the history.
   */
  boolean isUnwrittenSince(long timeMs) {
    long recordMs = record.map(DataRecord::updatedAtMs).orElse(0L);
    return recordMs < timeMs
        || recordMs == proposedMs
            && past.sinceMs() < timeMs
            && past.writes().values().stream().allMatch(effect -> effect.atMs() < timeMs);
  }

  /** The value that is valid at {@code nowMs}. */
  Optional<DataRecord> live(long nowMs) {
    return record.filter(found -> found.isLive(Math.min(nowMs, clockMs)));
  }

  /** The writes until then, the one that made the record included. */
  RecentWrites whole(long nowMs) {
    if (record.isEmpty()) {
      return past;
    }
    DataRecord found = record.get();
    Effect effect = new Effect(found.updatedAtMs(), found.valueVersion());
    if (found.updatedAtMs() == proposedMs) {
      boolean isNamed =
          past.names(found.valueVersion()) && (!found.isTombstone() || found.mark() == 0);
      return isNamed ? past : past.with(KeyHistory.claimed(found), effect, nowMs);
    }
    RecentWrites whole = past.with(KeyHistory.name(found), effect, nowMs);
    return found.updatedAtMs() < trace.memorySinceMs()
        ? whole.with(RecentWrites.LOST, effect, nowMs)
        : whole;
  }

  /** The same as a record of {@code timeMs}, valid until the same moment. */
  Optional<DataRecord> at(long timeMs, VectorClock version) {
    if (live(timeMs).isEmpty()) {
      return record.map(found -> new DataRecord(found.key(), null, version, timeMs, 0));
    }
    DataRecord found = record.get();
    long restMs = found.ttlMs() == 0 ? 0 : Math.max(1, found.expiresAtMs() - timeMs);
    return Optional.of(new DataRecord(found.key(), found.ciphertext(), version, timeMs, restMs));
  }
}
