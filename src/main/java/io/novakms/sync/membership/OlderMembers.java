package io.novakms.sync.membership;

import io.novakms.message.MembershipJson;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.peer.Registration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tracks which members run a release without coordinated membership changes. A signed response
 * decides that; the unsigned {@code /status} counts only until there is one. A member that never
 * answered is unknown, not older. Safe for use by many threads.
 */
final class OlderMembers {
  private final Function<Wallet, Optional<Probe>> lastProbe;

  // Guarded by the lock of this object.
  private final Map<Wallet, Finding> findings = new HashMap<>();

  private record Finding(Registration registration, boolean isOlder, boolean isSigned) {}

  OlderMembers(Function<Wallet, Optional<Probe>> lastProbe) {
    this.lastProbe = lastProbe;
  }

  /** Notes whether the response of {@code peer} to a request with a digest had one, too. */
  synchronized void responded(Peer peer, boolean hasDigest) {
    findings.put(peer.wallet(), new Finding(Registration.of(peer), !hasDigest, true));
  }

  /** Returns whether {@code peer} is known to run an older release. */
  boolean isOlder(Peer peer) {
    return finding(peer).filter(Finding::isOlder).isPresent();
  }

  /** Returns whether a request to {@code peer} may carry a digest; empty if that is unknown. */
  Optional<Boolean> takesDigest(Peer peer) {
    return finding(peer).map(found -> !found.isOlder() || namesExtension(peer).orElse(false));
  }

  /** Forgets the wallets that are not among {@code peers}. */
  synchronized void retain(PeerSet peers) {
    findings.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
  }

  private synchronized Optional<Finding> finding(Peer peer) {
    Registration registration = Registration.of(peer);
    Optional<Finding> known =
        Optional.ofNullable(findings.get(peer.wallet()))
            .filter(found -> found.registration().equals(registration));
    if (known.filter(found -> found.isSigned() || !found.isOlder()).isPresent()) {
      return known;
    }
    Optional<Finding> now =
        namesExtension(peer).map(names -> new Finding(registration, !names, false));
    now.ifPresent(found -> findings.put(peer.wallet(), found));
    return now.or(() -> known);
  }

  private Optional<Boolean> namesExtension(Peer peer) {
    return lastProbe
        .apply(peer.wallet())
        .flatMap(Probe::status)
        .map(status -> status.protocol().contains(MembershipJson.EXTENSION));
  }
}
