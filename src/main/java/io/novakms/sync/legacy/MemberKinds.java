package io.novakms.sync.legacy;

import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.peer.Registration;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.Members;
import io.novakms.sync.SyncExtensions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Which members can be asked for what they hold, by what each last reported of itself. A member
 * that does not answer stays what it was; one that never answered counts as one that can be asked.
 * What it says is not signed: once it named that it can be asked, nothing takes that back while the
 * registry has it with the same {@link Registration}. Else a status that is garbled, or is not its
 * own, would make a majority smaller. Safe for use by many threads.
 */
final class MemberKinds {
  private final Function<Wallet, Optional<Probe>> lastProbe;

  // Guarded by the lock of this object.
  private final Set<Wallet> legacy = new HashSet<>();
  private final Map<Wallet, Registration> known = new HashMap<>();

  MemberKinds(Function<Wallet, Optional<Probe>> lastProbe) {
    this.lastProbe = lastProbe;
  }

  /**
   * Tells {@code catchUp} the other members, those included whose record on the chain is unknown.
   *
   * @param peers the latest; asked for under a lock, so that no older ones are told after them
   */
  synchronized void update(CatchUp catchUp, Supplier<PeerSet> peers) {
    catchUp.know(of(peers.get()));
  }

  synchronized Members of(PeerSet peers) {
    legacy.removeIf(wallet -> !peers.mayBePeer(wallet));
    known.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
    for (Peer peer : peers.peers()) {
      lastProbe.apply(peer.wallet()).flatMap(Probe::status).ifPresent(status -> note(peer, status));
    }
    Set<Wallet> askable = peers.wallets();
    askable.removeAll(legacy);
    return new Members(askable, legacy);
  }

  private void note(Peer peer, PeerStatus status) {
    if (!SyncExtensions.isLegacy(status.protocol())) {
      legacy.remove(peer.wallet());
      known.put(peer.wallet(), Registration.of(peer));
    } else if (!Registration.of(peer).equals(known.get(peer.wallet()))) {
      legacy.add(peer.wallet());
    }
  }
}
