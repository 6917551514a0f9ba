package io.novakms.sync.claim;

import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerDetails;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.peer.Service;
import io.novakms.trust.LossRemedies;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What the other members say about their journals. That a member keeps none lets writes skip a
 * wait, so it counts only in a sealed response. The unsigned status supplies only advice.
 * Thread-safe.
 */
public final class MemberJournals {
  private static final String LOST =
      ". A member has lost its data and does not count ('nova-kms cluster status' names it). If"
          + " this lasts, an operator must act. ";

  private final Supplier<PeerSet> peers;
  private final Function<Wallet, Optional<Probe>> lastProbe;
  private final BooleanSupplier isSelfLost;

  /** Remembered, so that a member that is down does not slow down a cluster without journals. */
  private final Set<Wallet> withoutJournal = ConcurrentHashMap.newKeySet();

  private volatile BooleanSupplier isSelfBehind = () -> false;

  /** Creates the knowledge of a node that no member has answered yet. */
  public MemberJournals(
      Supplier<PeerSet> peers,
      Function<Wallet, Optional<Probe>> lastProbe,
      BooleanSupplier isSelfLost) {
    this.peers = peers;
    this.lastProbe = lastProbe;
    this.isSelfLost = isSelfLost;
  }

  /** Sets the test of whether this member lacks the records or promises that claims need. */
  public void watch(BooleanSupplier test) {
    isSelfBehind = test;
  }

  /** Returns true unless every other member has said that it keeps no journal. */
  boolean mayExist() {
    Set<Wallet> members = peers.get().wallets();
    withoutJournal.retainAll(members);

    return !withoutJournal.containsAll(members);
  }

  /** Notes a sealed response. A native member states nothing, and may keep a journal. */
  public void told(Peer peer, JsonNode response) {
    if (HolderStatement.state(response).filter(state -> !state.keepsJournal()).isPresent()) {
      withoutJournal.add(peer.wallet());
    } else {
      withoutJournal.remove(peer.wallet());
    }
  }

  /** Returns whether the latest probe of {@code member} got no status. */
  public boolean isDown(Wallet member) {
    return lastProbe.apply(member).filter(probe -> probe.status().isEmpty()).isPresent();
  }

  /** See {@link io.novakms.sync.ClaimedKeys#awaitedConsent}. */
  String awaitedConsent() {
    boolean isAnyLost =
        isSelfLost.getAsBoolean()
            || peers.get().wallets().stream()
                .flatMap(member -> details(member).stream())
                .anyMatch(PeerDetails::hasLostData);
    String consent =
        ". Member %s is closed with journal_needs_consent: start all members, and if it stays"
            + " closed, an operator who trusts its disk must run 'nova-kms node"
            + " read-older-journal --node %s'";
    return peers.get().peers().stream()
        .filter(peer -> isClosedFor(Reason.JOURNAL_NEEDS_CONSENT, peer.wallet()))
        .map(peer -> consent.formatted(peer.wallet(), peer.url()))
        .collect(Collectors.joining("", "", isAnyLost ? LOST + remedy() : awaitedMembers()));
  }

  /**
   * Names the command for members that can't rely on their disks, and wait for one that is down.
   */
  private String awaitedMembers() {
    PeerSet members = peers.get();
    List<String> down =
        members.wallets().stream().filter(this::isAway).sorted().map(Wallet::toString).toList();
    if (down.isEmpty()) {
      return "";
    }
    List<String> commands =
        Stream.concat(
                members.self().filter(_ -> isSelfBehind.getAsBoolean()).stream()
                    .map(self -> self.instance().url()),
                members.peers().stream().filter(this::isBehind).map(Peer::shownUrl))
            .map(url -> "'nova-kms node lost " + String.join(" ", down) + " --node " + url + "'")
            .toList();
    return commands.isEmpty()
        ? ""
        : ". A restarted member needs the data of members that are down or closed. If this lasts, bring them back,"
            + " which loses nothing. If they are gone, give up the writes that only they hold with "
            + String.join(" and ", commands);
  }

  private boolean isAway(Wallet member) {
    Predicate<PeerStatus> isThere = now -> now.servesPeers() || now.details().isStarting();
    return lastProbe
        .apply(member)
        .filter(probe -> probe.status().filter(isThere).isEmpty())
        .isPresent();
  }

  private boolean isBehind(Peer peer) {
    return lastProbe
        .apply(peer.wallet())
        .flatMap(Probe::status)
        .filter(status -> status.servesPeers() && !status.details().hasDiskFault())
        .filter(status -> !status.details().countsIn().contains(Service.PAYMENTS))
        .isPresent();
  }

  private String remedy() {
    Set<Wallet> others = peers.get().wallets();
    return LossRemedies.step(
        others.stream().anyMatch(member -> isClosedFor(Reason.JOURNAL_DAMAGED, member)),
        others.stream().map(this::details).anyMatch(Optional::isEmpty));
  }

  private boolean isClosedFor(Reason reason, Wallet member) {
    return details(member).flatMap(PeerDetails::reason).filter(reason.code()::equals).isPresent();
  }

  private Optional<PeerDetails> details(Wallet member) {
    return lastProbe.apply(member).flatMap(Probe::status).map(PeerStatus::details);
  }
}
