package io.novakms.sync.claim;

import io.novakms.message.ClaimRequest;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.peer.Registration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Tracks which members are known to lack claims. Such a member takes plain writes without asking,
 * so nothing can be promised beside it.
 *
 * <p>A member lacks claims if its {@code /status} said so to this node or, if this node has never
 * reached it, to another member. A member that nobody has reached is unknown: it counts in every
 * majority like a member that is down, and weakens nothing. The status is not signed, so a member
 * that has named claims keeps them while it has the same {@link Registration}. Safe for use by many
 * threads.
 */
public final class ClaimCapableMembers {
  private final Function<Wallet, Optional<Probe>> lastProbe;

  // Guarded by the lock of this object.
  private final Map<Wallet, Sighting> seen = new HashMap<>();
  private final Map<Wallet, Set<Wallet>> toldBy = new HashMap<>();

  private record Sighting(Registration registration, boolean hasClaims) {}

  /** Creates the knowledge of a node that has reached no member yet. */
  public ClaimCapableMembers(Function<Wallet, Optional<Probe>> lastProbe) {
    this.lastProbe = lastProbe;
  }

  /** Returns the other members that are known to lack claims. */
  synchronized Set<Wallet> lacking(PeerSet peers) {
    seen.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
    toldBy.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
    peers.peers().forEach(this::look);
    Set<Wallet> lacking = seenLacking();
    toldBy.values().stream()
        .flatMap(Set::stream)
        .filter(wallet -> peers.mayBePeer(wallet) && !seen.containsKey(wallet))
        .forEach(lacking::add);
    return lacking;
  }

  /**
   * Returns the members that this node itself has seen to lack claims. Hearsay is not passed on.
   */
  public synchronized Set<Wallet> seenLacking() {
    Set<Wallet> lacking = new TreeSet<>(seen.keySet());
    lacking.removeIf(wallet -> seen.get(wallet).hasClaims());
    return lacking;
  }

  /** Notes a signed response in which {@code peer} named the members that it saw lack claims. */
  public synchronized void told(Peer peer, Set<Wallet> lacking) {
    seen.put(peer.wallet(), new Sighting(Registration.of(peer), true));
    toldBy.put(peer.wallet(), lacking);
  }

  private void look(Peer peer) {
    Registration registration = Registration.of(peer);
    Sighting before =
        seen.computeIfPresent(
            peer.wallet(), (wallet, old) -> old.registration().equals(registration) ? old : null);
    if (before == null || !before.hasClaims()) {
      lastProbe
          .apply(peer.wallet())
          .flatMap(Probe::status)
          .map(status -> status.protocol().contains(ClaimRequest.EXTENSION))
          .ifPresent(hasClaims -> seen.put(peer.wallet(), new Sighting(registration, hasClaims)));
    }
  }
}
