package io.novakms.sync.claim;

import io.novakms.message.LedgerJson;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Decides which members get the claims of ledgers. Safety does not depend on it, because a node
 * without the extension refuses their request types. Safe for use by many threads.
 */
final class LedgerMembers {
  private final Function<Wallet, Optional<Probe>> lastProbe;
  private final Set<Wallet> responded = ConcurrentHashMap.newKeySet();

  LedgerMembers(Function<Wallet, Optional<Probe>> lastProbe) {
    this.lastProbe = lastProbe;
  }

  /** Returns the members whose latest status does not list the extension. */
  Set<Wallet> lacking(PeerSet peers) {
    responded.removeIf(member -> !peers.mayBePeer(member));
    Set<Wallet> lacking = new TreeSet<>(peers.wallets());
    lacking.removeIf(member -> listsExtension(member).orElse(true));
    responded.removeAll(lacking);
    return lacking;
  }

  /**
   * Returns whether a claim may go to {@code member}. A member without a status may have just come
   * back, so it is asked for a promise. It gets a ledger only after it has responded to one.
   */
  boolean takes(Wallet member, boolean isProposal) {
    return listsExtension(member).orElseGet(() -> !isProposal || responded.contains(member));
  }

  /** Notes that {@code member} understood the claim of a ledger. */
  void responded(Wallet member) {
    responded.add(member);
  }

  private Optional<Boolean> listsExtension(Wallet member) {
    return lastProbe
        .apply(member)
        .flatMap(Probe::status)
        .map(status -> status.protocol().contains(LedgerJson.EXTENSION));
  }
}
