package io.novakms.usage;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.DurableLog;
import io.novakms.keys.KeyRecords;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.WriteConcern;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncContext;
import io.novakms.sync.Waits;
import io.novakms.sync.push.DeltaPush;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * This process's part in the noting of use. No request may wait for its note, so a crash can lose
 * notes. The process therefore stores a {@linkplain Run marker} before it serves, and deletes it
 * only when it has stopped serving and a majority holds its notes. Thread-safe.
 */
public final class OwnRun {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  /** After this time the node serves without a durable marker, because keys must keep working. */
  private static final Duration MARKER_WAIT = Duration.ofSeconds(2);

  private static final int ID_BYTES = 8;

  private final Parts parts;
  private final SyncContext context;
  private final String process;
  private volatile Optional<VerifiedSecret> latestSecret = Optional.empty();
  private volatile long markedLosses;

  /** The calls of {@link #resume} that are under way. Guarded by the lock of this object. */
  private int resuming;

  /**
   * The parts of the node.
   *
   * @param journal empty if it keeps none
   * @param acceptedLosses counts the losses of this node's data that no intact copy made up for
   */
  public record Parts(
      KeyRecords records,
      UseWriter writer,
      CoverageKeeper coverage,
      DeltaPush push,
      Optional<DurableLog> journal,
      BooleanSupplier isDrained,
      LongSupplier acceptedLosses) {}

  /** Creates the run of a process that has not served yet. */
  public OwnRun(Parts parts, SyncContext context, RandomGenerator random) {
    byte[] id = new byte[ID_BYTES];
    random.nextBytes(id);
    this.parts = parts;
    this.context = context;
    this.process = Hex.encode(id);
  }

  Run run() {
    return new Run(context.self().get(), process);
  }

  /** Stores the marker if it is missing. Each tick calls this before it opens the gate. */
  public void beforeServing(VerifiedSecret secret) {
    latestSecret = Optional.of(secret);
    attempt(() -> markLoss(secret));
    if (!parts.isDrained().getAsBoolean()) {
      mark(secret);
    }
  }

  /** Starts the writes that are due, and waits for nothing. An idle node has none. */
  public void tick(VerifiedSecret secret, PeerSet members) {
    attempt(
        () -> {
          if (parts.records().isStarted(secret)) {
            parts.writer().writeDue(secret);
            parts.coverage().tick(secret, members, run());
          }
        });
  }

  /**
   * Writes the remaining notes, and records that none is missing if that succeeds within {@code
   * time}. The writes go on afterwards, so a later call may succeed without waiting. Never fails.
   *
   * @param isIdle whether the node admits no app and has no request under way; must not wait
   */
  public void handOver(BooleanSupplier isIdle, Duration time) {
    latestSecret.ifPresent(secret -> attempt(() -> handOver(secret, isIdle, time)));
  }

  private void handOver(VerifiedSecret secret, BooleanSupplier isIdle, Duration time) {
    if (!parts.records().isMarked(secret, run().marker())) {
      return;
    }
    long end = context.ticker().nanos() + time.toNanos();
    Waits.atMost(time, parts.writer().writeAll(secret), context.scheduler());
    if (!areNotesReplicated()) {
      Duration left = Duration.ofNanos(end - context.ticker().nanos());
      parts.push().flush(WriteConcern.MAJORITY, parts.writer().writtenUpTo(), left);
    }
    synchronized (this) {
      if (resuming == 0
          && isIdle.getAsBoolean()
          && parts.writer().hasWrittenAll()
          && areNotesReplicated()) {
        parts.records().unmark(secret, run().marker());
      }
    }
    parts.push().pushSoon();
  }

  private boolean areNotesReplicated() {
    return parts.push().notReplicated(WriteConcern.MAJORITY, parts.writer().writtenUpTo()) == 0;
  }

  /** Records that the node serves again, and then runs {@code admitApps}. */
  public void resume(Runnable admitApps) {
    synchronized (this) {
      resuming++;
    }
    try {
      latestSecret.ifPresent(this::mark);
      admitApps.run();
    } finally {
      synchronized (this) {
        resuming--;
      }
    }
  }

  /**
   * Lost data may have held notes, so it leaves the same evidence as a crash. A node that opens
   * empty does that once it has key records again.
   */
  private void markLoss(VerifiedSecret secret) {
    long losses = parts.acceptedLosses().getAsLong();
    if (losses != markedLosses && parts.records().isStarted(secret)) {
      parts.records().mark(secret, Run.unnoted(context.self().get()).marker());
      markedLosses = losses;
    }
  }

  private void mark(VerifiedSecret secret) {
    attempt(
        () -> {
          KeyRecords records = parts.records();
          if (records.mark(secret, run().marker())) {
            CompletableFuture<Void> outlastsCrash =
                parts
                    .journal()
                    .map(DurableLog::durable)
                    .orElseGet(() -> records.sendToAnyMember(secret, run().marker()));
            Waits.atMost(MARKER_WAIT, outlastsCrash, context.scheduler());
            parts.push().pushSoon();
          }
        });
  }

  /** A disk that fails, or a store that was just replaced, must not stop a tick or a drain. */
  private static void attempt(Runnable step) {
    try {
      step.run();
    } catch (KmsException e) {
      LOG.log(Level.DEBUG, "the records of key use were not changed: {0}", e.getMessage());
    }
  }
}
