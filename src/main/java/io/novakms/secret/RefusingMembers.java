package io.novakms.secret;

import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.SecretHolding;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.secret.SecretCheck.NotYet;
import java.util.Map;
import java.util.Optional;

/**
 * Finds out whether the members that refused a request for the master secret hold one. Nodes do not
 * read the chain at the same moment, so a member refuses until it has accepted the hash and read
 * this node's registration. Its status is not signed, and decides only which reason this node
 * reports. Not thread-safe: only the tick uses it.
 */
final class RefusingMembers {
  private static final int FORBIDDEN = 403;
  private static final int UNAVAILABLE = 503;

  private final SecretBootstrap.Search search;
  private SecretHash wanted;

  /** The block that this node had read when it first asked for {@link #wanted}. */
  private long firstBlock;

  /**
   * What the members say after their refusals.
   *
   * @param mayHoldSecret whether one of them may hold a secret
   * @param awaited the reason to report if one of them will decide at one of its next ticks
   */
  record Statements(boolean mayHoldSecret, Optional<NotYet> awaited) {}

  RefusingMembers(SecretBootstrap.Search search) {
    this.search = search;
  }

  /**
   * Asks the members that refused for their status, in bounded time. An earlier probe would not do,
   * because a member may have generated the secret since.
   *
   * @param refusals the HTTP status of each refusal
   */
  Statements ask(SecretHash onChain, Map<Wallet, Integer> refusals, PeerSet peers) {
    if (!onChain.equals(wanted)) {
      wanted = onChain;
      firstBlock = peers.block().map(ChainBlock::number).orElse(0L);
    }
    PeerSet refusing = peers.only(refusals.keySet());
    Map<Wallet, PeerStatus> statuses;
    try {
      statuses = refusals.isEmpty() ? Map.of() : search.statusOf(refusing);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Statements(true, Optional.empty());
    }
    return new Statements(
        statuses.values().stream().anyMatch(PeerStatus::hasSecret),
        refusing.peers().stream()
            .filter(peer -> statuses.containsKey(peer.wallet()))
            .flatMap(
                peer ->
                    pendingStep(statuses.get(peer.wallet()), refusals.get(peer.wallet()))
                        .map(step -> awaiting(peer, step))
                        .stream())
            .findFirst());
  }

  /** Returns what a holder still has to do; empty if time alone will not end its refusal. */
  private Optional<String> pendingStep(PeerStatus status, int refusal) {
    if (!status.hasSecret()) {
      return Optional.empty();
    }
    if (refusal == FORBIDDEN && status.details().block().orElse(firstBlock) < firstBlock) {
      return Optional.of("read this node's registration");
    }
    // A member with the reason awaiting_secret has found that its own secret is not the chain's.
    // Two such members must not wait for each other.
    Optional<Reason> step =
        status.details().reason().flatMap(Reason::of).filter(Reason::isStartStep);
    boolean mayHaveIt =
        step.isPresent()
            && (step.get() != Reason.AWAITING_SECRET || status.holding() == SecretHolding.VERIFIED);
    return refusal == UNAVAILABLE && mayHaveIt
        ? Optional.of("accepted the chain's hash")
        : Optional.empty();
  }

  private static NotYet awaiting(Peer peer, String step) {
    return new NotYet(
        Reason.AWAITING_SECRET,
        GenerationRule.name(peer)
            + " holds a secret, but had not yet "
            + step
            + "; this node asks again at its next tick");
  }
}
