package io.novakms.sync;

import io.novakms.auth.Binding;
import io.novakms.model.KmsException;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerSet;
import io.novakms.peer.ProtocolNumber;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Keeps outdated members out. A request never decides its sender's kind or number, but one that
 * does not fit what is known makes this node ask at once. Safe for use by many threads.
 *
 * @param health asks a member, with its status
 */
public record MemberAdmission(Supplier<PeerSet> peers, PeerKinds kinds, PeerHealthMonitor health) {
  /** The minimum time between two questions that the requests of one member cause. */
  private static final Duration PAUSE = Duration.ofMillis(250);

  /**
   * Returns a handler that refuses every request of an outdated node, even before its kind is
   * known. Such a request is bound, unlike a native node's, but states no number.
   */
  public static SyncHandler refusingOutdated(SyncHandler handler) {
    return request -> {
      if (request.inner().has(Binding.FIELD) && request.protocol() == ProtocolNumber.NONE) {
        throw new KmsException(
            KmsException.Kind.FORBIDDEN,
            "this member is refused, because " + PeerKind.WHY_OUTDATED);
      }
      return handler.answer(request);
    };
  }

  /** Returns a handler that asks the sender for its kind if that is in doubt, and goes on. */
  public SyncHandler around(SyncHandler handler) {
    return request -> {
      peers.get().peer(request.caller()).ifPresent(peer -> askIfInDoubt(peer, request));
      return handler.answer(request);
    };
  }

  private void askIfInDoubt(Peer peer, SyncRequest request) {
    PeerKind kind = kinds.of(peer);
    if (!kind.counts()) {
      health.retry(peer, PAUSE);
    } else if (kind == PeerKind.OURS && kinds.number(peer) != request.protocol()) {
      health.renew(peer);
    }
  }
}
