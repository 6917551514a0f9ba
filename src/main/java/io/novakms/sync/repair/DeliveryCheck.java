package io.novakms.sync.repair;

import io.novakms.model.KmsException;
import io.novakms.peer.Peer;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A comparison that takes the place of pushing all records to a peer. It moves only the records
 * that differ, and reports whether the peer then has everything. Thread-safe.
 */
public final class DeliveryCheck {
  private final Supplier<RepairSession> sessions;
  private volatile RepairSession running;
  private volatile boolean isCancelled;

  /** How a check ended. */
  public enum Outcome {
    /** The peer durably holds every record that this node held at the start, or a later version. */
    DELIVERED,

    /** The peer cannot be confirmed now, for example while it loads its snapshot or is a debtor. */
    POSTPONED,

    /** The peer refused records, or the difference was too large for one comparison. */
    INCOMPLETE
  }

  /** Creates the checks of a node. */
  public record Factory(SyncContext context, ReceivedRecords received) {
    /**
     * Returns a check that has not started.
     *
     * @param isUrgent whether to give up at once if the difference is large
     */
    public DeliveryCheck create(VerifiedSecret secret, Peer peer, boolean isUrgent) {
      RepairSession.Scope scope =
          isUrgent ? RepairSession.Scope.SMALL_DIFFERENCE : RepairSession.Scope.SERVING_PEER;
      return new DeliveryCheck(() -> new RepairSession(context, received, peer, secret, scope));
    }
  }

  private DeliveryCheck(Supplier<RepairSession> sessions) {
    this.sessions = sessions;
  }

  /** Starts the check. {@code onEnd} receives its outcome, unless it is cancelled before. */
  public void start(Consumer<Outcome> onEnd) {
    run()
        .thenAccept(
            outcome -> {
              if (!isCancelled) {
                onEnd.accept(outcome);
              }
            });
  }

  private CompletableFuture<Outcome> run() {
    RepairSession session;
    try {
      session = sessions.get();
    } catch (KmsException e) {
      // The digest is still being built, or the master secret has changed.
      return CompletableFuture.completedFuture(Outcome.POSTPONED);
    }
    CompletableFuture<RepairSession.Result> result = session.run();
    running = session;
    if (isCancelled) {
      session.cancel();
    }
    return result.handle((ended, failure) -> failure == null ? outcome(ended) : outcome(failure));
  }

  /** Sends no further request. */
  public void cancel() {
    isCancelled = true;
    Optional.ofNullable(running).ifPresent(RepairSession::cancel);
  }

  /** Returns whether a request has outlasted its deadline. */
  public boolean hangs() {
    return running != null && running.hangs();
  }

  private Outcome outcome(RepairSession.Result result) {
    if (running.isPostponed()) {
      return Outcome.POSTPONED;
    }
    return result.isDelivered() ? Outcome.DELIVERED : Outcome.INCOMPLETE;
  }

  /** Failures that would also stop a push say nothing against comparing. */
  private static Outcome outcome(Throwable failure) {
    return switch (PushFailure.of(failure).kind()) {
      case UNREACHABLE, TIMED_OUT, NOT_SERVING, REFUSED, UNTRUSTED, NOT_SENT -> Outcome.POSTPONED;
      default -> Outcome.INCOMPLETE;
    };
  }
}
