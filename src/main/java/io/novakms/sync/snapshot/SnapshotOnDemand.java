package io.novakms.sync.snapshot;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.MergeStats;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.snapshot.SnapshotTransfer.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Takes the snapshot of one peer when an operator asks for it. Its records are checked and merged
 * like all others, so a pull can restore missing records, and undo no change. One at a time. Safe
 * for use by many threads.
 */
public final class SnapshotOnDemand {
  private final SyncContext context;
  private final RecordIntake intake;
  private final AtomicBoolean underWay = new AtomicBoolean();

  // Where incomplete downloads ended; valid under one secret only. Both are accessed only by the
  // one pull that is under way.
  private final Map<Wallet, String> cursors = new HashMap<>();
  private SecretHash under;

  /** A source of snapshots that has asked no peer yet; their records go to {@code intake}. */
  public SnapshotOnDemand(SyncContext context, RecordIntake intake) {
    this.context = context;
    this.intake = intake;
  }

  /**
   * Asks {@code peer} for everything it has. Where the time is not enough, the next call continues.
   *
   * @param time how long it may take
   * @throws KmsException UNAVAILABLE where another such pull is under way
   */
  public PullReport pull(VerifiedSecret secret, Peer peer, Duration time)
      throws InterruptedException {
    if (!underWay.compareAndSet(false, true)) {
      throw new KmsException(Kind.UNAVAILABLE, "another snapshot is being pulled: wait for it");
    }
    try {
      return pull(secret, peer, context.ticker().nanos() + time.toNanos());
    } finally {
      underWay.set(false);
    }
  }

  private PullReport pull(VerifiedSecret secret, Peer peer, long end) throws InterruptedException {
    Optional<PeerStatus> status = ask(peer, end);
    if (status.isEmpty()) {
      return new PullReport(false, "the peer did not report its status", 0, 0, 0);
    }
    if (!secret.hash().equals(under)) {
      // Records under another secret are gone.
      cursors.clear();
      under = secret.hash();
    }
    Duration time = Duration.ofNanos(end - context.ticker().nanos());
    SnapshotTransfer.Source source = new SnapshotTransfer.Source(peer, status.get(), false, time);
    Optional<String> from = Optional.ofNullable(cursors.remove(peer.wallet()));
    SnapshotTransfer transfer = new SnapshotTransfer(context, intake, secret, source, from);
    SnapshotTransfer.End ended;
    try {
      ended = transfer.run(peer, end, progress -> {});
    } finally {
      transfer.cancel();
    }
    SnapshotDownload download = transfer.download();
    boolean complete = ended.outcome() == Outcome.COMPLETE;
    if (!complete) {
      download.cursor().ifPresent(cursor -> cursors.put(peer.wallet(), cursor));
    }
    MergeStats total = download.total();
    return new PullReport(
        complete, ended.detail(), total.total(), total.merged(), total.rejected());
  }

  private Optional<PeerStatus> ask(Peer peer, long end) throws InterruptedException {
    CompletableFuture<PeerStatus> answer = context.transport().status(peer);
    try {
      Duration left = Duration.ofNanos(end - context.ticker().nanos());
      boolean isAnswered = context.scheduler().succeedsWithin(answer, left);
      return isAnswered ? Optional.of(answer.getNow(null)) : Optional.empty();
    } finally {
      answer.cancel(true);
    }
  }
}
