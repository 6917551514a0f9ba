package io.novakms.sync.claim;

import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerDetails;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What the other members' statuses say about their journals. A status is not signed, but a host
 * that forges it could as well withhold the journal. Thread-safe.
 */
final class MemberJournals {
  private final Supplier<PeerSet> peers;
  private final Function<Wallet, Optional<Probe>> lastProbe;

  /** Remembered, so that a member that is down does not slow down a cluster without journals. */
  private final Set<Wallet> withoutJournal = ConcurrentHashMap.newKeySet();

  MemberJournals(Supplier<PeerSet> peers, Function<Wallet, Optional<Probe>> lastProbe) {
    this.peers = peers;
    this.lastProbe = lastProbe;
  }

  /** Returns true unless every other member has said that it keeps no journal. */
  boolean mayExist() {
    Set<Wallet> members = peers.get().wallets();
    withoutJournal.retainAll(members);
    for (Wallet member : members) {
      details(member).ifPresent(said -> note(member, said));
    }
    return !withoutJournal.containsAll(members);
  }

  private void note(Wallet member, PeerDetails said) {
    if (said.isWithoutJournal()) {
      withoutJournal.add(member);
    } else {
      withoutJournal.remove(member);
    }
  }

  /** See {@link io.novakms.sync.ClaimedKeys#awaitedConsent}. */
  String awaitedConsent() {
    return peers.get().peers().stream()
        .filter(this::needsConsent)
        .map(
            peer ->
                ". Member "
                    + peer.wallet()
                    + " is closed with journal_needs_consent: start all members, and if it stays"
                    + " closed, an operator who trusts its disk must run 'nova-kms node"
                    + " read-older-journal --node "
                    + peer.url()
                    + "'")
        .collect(Collectors.joining());
  }

  private boolean needsConsent(Peer peer) {
    return details(peer.wallet())
        .flatMap(PeerDetails::reason)
        .filter(Reason.JOURNAL_NEEDS_CONSENT.code()::equals)
        .isPresent();
  }

  private Optional<PeerDetails> details(Wallet member) {
    return lastProbe.apply(member).flatMap(Probe::status).map(PeerStatus::details);
  }
}
