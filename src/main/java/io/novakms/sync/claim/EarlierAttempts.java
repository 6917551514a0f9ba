package io.novakms.sync.claim;

import io.novakms.message.RecentWrites;
import io.novakms.message.WriteTrace;
import java.time.Duration;

/**
 * Decides whether a write that a key's history does not name may nevertheless have taken effect.
 * Such a write is neither applied nor refused: its outcome is unknown.
 *
 * @param history of the key, including its present record
 * @param trace what a majority knows of earlier attempts
 * @param timeMs the time of the present ballot
 */
record EarlierAttempts(KeyHistory history, WriteTrace trace, long timeMs) {
  /** How far a client's clock is assumed to be ahead, at most. */
  private static final long CLIENT_AHEAD_MS = Duration.ofSeconds(30).toMillis();

  /** The age from which an attempt may have outlived the entries about its call. */
  private static final long MAX_AGE_MS = RecentWrites.KEPT.minusMinutes(1).toMillis();

  /** What became of a plain attempt that the history does not name. */
  enum PlainAttempt {
    /** No acknowledgement and no consistent read can have depended on it. */
    INEFFECTIVE,
    /** A majority stored it, and a later plain write replaced it. */
    REPLACED,
    /** Either may be the case. */
    UNKNOWN
  }

  /**
   * Returns whether a claim may have decided {@code write} in a part of the history that is gone.
   *
   * @param sentMs the time of the present operation's first proposal, if any
   */
  boolean mayBeForgotten(ConditionalWrite write, long sentMs) {
    WriteIdentity identity = write.identity();
    if (identity.once().filter(once -> isTooOld(once.sentAtMs())).isPresent()) {
      return true;
    }
    long beganMs = beganMs(write);
    // A proposal needs the promises of a majority, so some member knows when the id was claimed.
    long claimedMs = Math.min(sentMs, trace.claimedMs());
    long earliestMs = trace.idsSinceMs() >= beganMs ? Math.min(claimedMs, beganMs) : claimedMs;
    // While the expected version was current, the write had not taken effect.
    long afterMs = identity.version().map(history::lastSeenMs).orElse(-1L) + 1;
    return history.past().sinceMs() >= Math.max(Math.max(earliestMs, afterMs), 1)
        || history.lostMs() >= Math.max(beganMs, afterMs);
  }

  /**
   * Returns what became of a plain attempt.
   *
   * @param earliestMs the earliest time that its record can have
   * @param isStored whether some node is known to have stored it with that time
   */
  PlainAttempt ofPlainWrite(long earliestMs, boolean isStored) {
    if (isTooOld(earliestMs) || history.gapMs() >= Math.max(earliestMs, 1)) {
      return PlainAttempt.UNKNOWN;
    }
    if (!history.hasPlainWriteSince(Math.max(trace.heldMs(), earliestMs))) {
      // Had a majority counted the record, the next claim would have found it.
      return PlainAttempt.INEFFECTIVE;
    }
    if (trace.isHeldByAll()) {
      return PlainAttempt.REPLACED;
    }
    boolean mayBeHeld = isStored || trace.heldMs() > 0 || trace.heldSinceMs() >= earliestMs;
    return mayBeHeld ? PlainAttempt.UNKNOWN : PlainAttempt.INEFFECTIVE;
  }

  /** Returns the earliest time at which another attempt can have been decided. */
  private long beganMs(ConditionalWrite write) {
    return write
        .identity()
        .once()
        .map(once -> once.sentAtMs() - (once.isRetry() ? CLIENT_AHEAD_MS : 0))
        .orElse(write.id().isPresent() ? timeMs - RecentWrites.KEPT.toMillis() : Long.MAX_VALUE);
  }

  private boolean isTooOld(long atMs) {
    return timeMs - atMs > MAX_AGE_MS;
  }
}
