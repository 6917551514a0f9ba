package io.novakms.sync;

import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Lists the native members. They take plain writes without asking, so nothing can be promised
 * beside them, and they can't be asked for a key. A member of unknown kind is not among them: it
 * counts in every majority like one that is down. Safe for use by many threads.
 */
public final class NativeMembers {
  private final Function<Peer, PeerKind> kinds;

  // Guarded by the lock of this object.
  private final Set<Wallet> seen = new TreeSet<>();
  private final Map<Wallet, Set<Wallet>> toldBy = new HashMap<>();

  /** Creates the list of a node that no member has told anything yet. */
  public NativeMembers(Function<Peer, PeerKind> kinds) {
    this.kinds = kinds;
  }

  /**
   * Returns the members whose own responses have shown it. One whose record can't be read at the
   * moment stays what it was.
   */
  public synchronized Set<Wallet> seen(PeerSet members) {
    seen.retainAll(members.unknown().keySet());
    members.peers().stream()
        .filter(peer -> kinds.apply(peer) == PeerKind.NATIVE)
        .forEach(peer -> seen.add(peer.wallet()));
    return seen();
  }

  /** Returns the latest result of {@link #seen(PeerSet)}, which this node tells the others. */
  public synchronized Set<Wallet> seen() {
    return new TreeSet<>(seen);
  }

  /** Returns those that this node has seen, and those of unknown kind that others have seen. */
  public synchronized Set<Wallet> seenOrTold(PeerSet members) {
    Set<Wallet> all = seen(members);
    toldBy.keySet().removeIf(wallet -> !members.mayBePeer(wallet));
    // A wallet that has left the registry may return as one of ours, while the teller is silent.
    toldBy.values().forEach(told -> told.removeIf(wallet -> !members.mayBePeer(wallet)));
    toldBy.values().stream()
        .flatMap(Set::stream)
        .filter(
            wallet -> members.peer(wallet).map(kinds).orElse(PeerKind.UNKNOWN) == PeerKind.UNKNOWN)
        .forEach(all::add);
    return all;
  }

  /** Notes a sealed response in which {@code peer} named the native members that it has seen. */
  public synchronized void told(Peer peer, Set<Wallet> natives) {
    toldBy.put(peer.wallet(), new TreeSet<>(natives));
  }
}
