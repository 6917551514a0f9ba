package io.novakms.node;

import io.novakms.model.Measurement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.peer.Service;
import java.util.Optional;

/**
 * Another member as this node sees it.
 *
 * @param peer its record
 * @param probe how its status was last asked for; empty before the first probe ended
 */
public record PeerSnapshot(Peer peer, Optional<Probe> probe) {
  /** What the last probe found. */
  public enum State {
    /** The peer says that its gate is open. */
    SERVING,
    /** The peer gives its status, and says that its gate is closed. */
    CLOSED,
    /** The peer answers, but not with a status. */
    FAULTY,
    /** The peer gave no answer. */
    UNREACHABLE,
    /** The peer's URL or key in the registry can't be used. */
    UNUSABLE,
    /** The peer was not probed yet. */
    UNKNOWN
  }

  /** Returns the status that the last probe brought. */
  public Optional<PeerStatus> status() {
    return probe.flatMap(Probe::status);
  }

  /** Whether the last probe brought the peer's status. */
  public boolean isSeen() {
    return status().isPresent();
  }

  /** The image that the peer says it runs, which proves nothing. */
  public Optional<Measurement> image() {
    return status().flatMap(reported -> reported.details().image());
  }

  /** Returns whether the peer says that it serves, and does not restrict the master secret. */
  public boolean exposesSecret() {
    return status()
        .filter(reported -> reported.serviceAvailable() && !reported.details().restrictsSecret())
        .isPresent();
  }

  /** Whether the peer says that it stores what apps write. */
  public boolean takesWrites() {
    return status().filter(reported -> reported.details().takesWrites()).isPresent();
  }

  /** Returns false if the peer says that it does not count in majorities for {@code service}. */
  boolean countsIn(Service service) {
    return status().map(told -> told.details().countsIn().contains(service)).orElse(true);
  }

  /** What the last probe found. */
  public State state() {
    if (peer.fault().isPresent()) {
      return State.UNUSABLE;
    }
    if (probe.isEmpty()) {
      return State.UNKNOWN;
    }
    return status()
        .map(status -> status.serviceAvailable() ? State.SERVING : State.CLOSED)
        .orElse(probe.get().reachable() ? State.FAULTY : State.UNREACHABLE);
  }
}
