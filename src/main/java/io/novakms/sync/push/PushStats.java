package io.novakms.sync.push;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.DeltaResponse;
import io.novakms.model.Wallet;
import io.novakms.sync.PushFailure;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The statistics of the pushes to one peer, for status and log. Not thread-safe. */
final class PushStats {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private final Wallet peer;
  private final Clock clock;

  private Instant lastSuccess;
  private Instant lastFailure;
  private PushFailure failure;
  private long sent;
  private long rejected;
  private long skipped;

  PushStats(Wallet peer, Clock clock) {
    this.peer = peer;
    this.clock = clock;
  }

  /** The peer acknowledged {@code records}. */
  void acknowledged(int records, DeltaResponse ack) {
    if (failure != null) {
      LOG.log(Level.INFO, "peer {0} accepts changes again", peer);
    }
    failure = null;
    lastSuccess = clock.instant();
    sent += records;
    if (ack.rejected() > 0) {
      rejected += ack.rejected();
      LOG.log(
          Level.WARNING,
          "peer {0} rejected {1} of {2} records ({3}); they will be offered again",
          peer,
          ack.rejected(),
          records,
          ack.reasons());
    }
  }

  /** The peer did not take one single record. */
  void skipped(PushFailure why) {
    skipped++;
    LOG.log(
        Level.WARNING,
        "peer {0} does not accept a record: {1}; it will be offered again",
        peer,
        why.detail());
  }

  /** The peer acknowledged nothing. Logs one line per row of failures of one kind. */
  void failed(PushFailure why) {
    if (failure == null || failure.kind() != why.kind()) {
      LOG.log(Level.WARNING, "peer {0} does not accept changes: {1}", peer, why.detail());
    }
    failure = why;
    lastFailure = clock.instant();
  }

  /** Comparisons did not confirm the skipped records. */
  void unconfirmed() {
    LOG.log(Level.INFO, "no comparison confirmed what peer {0} holds: it gets all records", peer);
  }

  /** The peer's acknowledgements no longer count. */
  void startsOver() {
    LOG.log(
        Level.INFO, "peer {0} may have lost its memory: it gets the records that it lacks", peer);
  }

  /**
   * The progress of {@code pushes} towards {@code head}; the next one follows after {@code wait}.
   */
  PeerProgress progress(PeerReplicator pushes, long head, Duration wait) {
    return new PeerProgress(
        peer,
        pushes.confirmedPosition(),
        pushes.mayLack() ? head - pushes.confirmedPosition() : 0,
        pushes.isOverdue(),
        pushes.isRunning(),
        Optional.ofNullable(lastSuccess),
        Optional.ofNullable(lastFailure),
        Optional.ofNullable(failure).map(why -> why.kind().word()),
        Optional.ofNullable(failure).map(PushFailure::detail),
        wait.isZero() ? Optional.empty() : Optional.of(clock.instant().plus(wait)),
        sent,
        rejected,
        skipped,
        pushes.hasRefused());
  }
}
