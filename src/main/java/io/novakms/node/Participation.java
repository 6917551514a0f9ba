package io.novakms.node;

import io.novakms.model.Reason;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.sync.PushFailure;
import io.novakms.sync.push.PeerProgress;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * How another member takes part in this node's majorities. A probe can be half a minute old, and an
 * idle node pushes nothing, so the later of the two decides.
 */
public enum Participation {
  /** It holds writes and answers reads, or has not been probed yet. */
  FULL,
  /** It answers reads, but its journal takes no records. */
  DISK_FAULT,
  /** It gives its status, but does not accept this node's pushes. */
  REFUSING,
  /** It is closed to members too, or has lost its data. */
  EXCLUDED,
  /** It does not respond. */
  SILENT;

  static final Set<String> NO_RESPONSE =
      Set.of(PushFailure.Kind.UNREACHABLE.word(), PushFailure.Kind.TIMED_OUT.word());

  /** The reasons that close the gate of a node whose master secret is verified, only to apps. */
  private static final Set<Reason> CLOSED_TO_APPS =
      Set.of(
          Reason.DRAINED,
          Reason.WARMING_UP,
          Reason.AWAITING_COPY,
          Reason.AWAITING_SNAPSHOT,
          Reason.AWAITING_LOCKS,
          Reason.CLOCK_SKEW,
          Reason.REGISTRY_BEHIND);

  /** Judges a member by its latest probe and the latest push to it. */
  static Participation of(PeerSnapshot peer, Optional<PeerProgress> push) {
    Optional<PeerStatus> report = report(peer, push);
    Optional<String> failure = currentFailure(peer, push);
    if (peer.peer().fault().isPresent()
        || peer.probe().isPresent() && !peer.isSeen() && !hasAcknowledged(peer, push)) {
      return SILENT;
    }
    if (report.filter(Participation::isExcluded).isPresent()) {
      return failure.filter(NO_RESPONSE::contains).isPresent() ? SILENT : EXCLUDED;
    }
    // A push that waits for a faulty disk can end without a response.
    if (report.filter(status -> status.details().hasDiskFault()).isPresent()) {
      return DISK_FAULT;
    }
    return failure.map(code -> NO_RESPONSE.contains(code) ? SILENT : REFUSING).orElse(FULL);
  }

  /**
   * Returns the code of the failure of the latest push, unless that is outdated. A status shows
   * that a member responds again, but not that it accepts the records that it still lacks.
   */
  public static Optional<String> currentFailure(PeerSnapshot peer, Optional<PeerProgress> push) {
    boolean isLatest =
        !peer.isSeen()
            || push.flatMap(PeerProgress::lastFailure).filter(probedAt(peer)::isBefore).isPresent();
    boolean isOverdue = push.filter(PeerProgress::overdue).isPresent();
    return push.flatMap(PeerProgress::failure)
        .filter(code -> isLatest || isOverdue && !NO_RESPONSE.contains(code));
  }

  /** Returns the status in the latest probe, unless the member has acknowledged a push since. */
  static Optional<PeerStatus> report(PeerSnapshot peer, Optional<PeerProgress> push) {
    return peer.status().filter(any -> !hasAcknowledged(peer, push));
  }

  private static boolean hasAcknowledged(PeerSnapshot peer, Optional<PeerProgress> push) {
    return push.flatMap(PeerProgress::lastSuccess).filter(probedAt(peer)::isBefore).isPresent();
  }

  private static Instant probedAt(PeerSnapshot peer) {
    return peer.probe().map(Probe::checkedAt).orElse(Instant.MIN);
  }

  private static boolean isExcluded(PeerStatus status) {
    Optional<Reason> reason = status.details().reason().flatMap(Reason::of);
    return status.details().hasLostData()
        || !status.serviceAvailable() && reason.filter(CLOSED_TO_APPS::contains).isEmpty();
  }
}
