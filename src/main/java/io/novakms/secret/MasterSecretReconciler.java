package io.novakms.secret;

import io.novakms.disk.DiskStalledException;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Brings this node's master secret and the chain's hash together: the third step of the tick. The
 * chain's hash is authoritative: no secret is adopted before its hash is on the chain. The node
 * refuses that hash only for the reasons in {@link SecretContinuity}.
 */
public final class MasterSecretReconciler {
  private final MasterSecretHolder holder;
  private final SecretBootstrap bootstrap;
  private final SecretContinuity continuity;
  private final SecretFetch fetch;
  private final Predicate<Peer> reportsSecret;
  private final SecretListener listener;
  private final PendingRotation rotation;
  private final RefusingMembers refusing;

  /**
   * A reconciler.
   *
   * @param holder where the secret is kept
   * @param bootstrap what to do while the chain shows no hash
   * @param continuity knows the secrets that were served, and which others may be
   * @param fetch how to ask peers
   * @param reportsSecret whether a peer reported, when it was last asked, that it holds a master
   *     secret
   * @param listener receives the outcome of each attempt
   * @param rotation has the candidates that may replace the secret
   */
  public MasterSecretReconciler(
      MasterSecretHolder holder,
      SecretBootstrap bootstrap,
      SecretContinuity continuity,
      SecretFetch fetch,
      Predicate<Peer> reportsSecret,
      SecretListener listener,
      PendingRotation rotation) {
    this.holder = holder;
    this.bootstrap = bootstrap;
    this.continuity = continuity;
    this.fetch = fetch;
    this.reportsSecret = reportsSecret;
    this.listener = listener;
    this.rotation = rotation;
    this.refusing = new RefusingMembers(bootstrap.search());
  }

  /**
   * One attempt, bounded in time by the time-outs of its parts.
   *
   * @param chain the chain's current state
   * @param self this node's own record there
   * @param peers the other members
   * @throws io.novakms.registry.rpc.ChainException where a needed transaction could not be sent or
   *     followed
   * @throws io.novakms.tee.TeeException where the TEE does not answer
   */
  public SecretCheck check(ChainSnapshot chain, Member self, PeerSet peers) {
    SecretCheck check;
    boolean isKept;
    try {
      check = loadAndReconcile(chain, self, peers);
      isKept = continuity.checked(check);
    } catch (DiskStalledException e) {
      // Only a secret that the node does not serve yet needs the disk, so the gate must close.
      check = new SecretCheck.NotYet(Reason.DISK_STALLED, e.getMessage());
      isKept = continuity.checked(check);
    }
    if (check instanceof SecretCheck.Verified verified) {
      listener.verified(verified.secret());
    }
    rotation.checked(chain, peers, check, isKept);
    return check;
  }

  private SecretCheck loadAndReconcile(ChainSnapshot chain, Member self, PeerSet peers) {
    try {
      continuity.history().load();
      return reconcile(chain, self, peers);
    } catch (SecretSeal.UnreadableException e) {
      return new SecretCheck.NotYet(Reason.SECRET_UNREADABLE, e.getMessage());
    }
  }

  private SecretCheck reconcile(ChainSnapshot chain, Member self, PeerSet peers) {
    if (chain.masterSecretHash().isEmpty()) {
      return bootstrap.advance(self, peers, own -> offer(own, chain));
    }
    if (chain.hashAwaits().isPresent()) {
      return new SecretCheck.NotYet(Reason.AWAITING_CHAIN, chain.hashAwaits().get());
    }
    SecretHash onChain = chain.masterSecretHash().get();
    return holder
        .current(onChain)
        .<SecretCheck>map(SecretCheck.Verified::new)
        .or(() -> continuity.refusal(onChain))
        .or(() -> adopt(onChain))
        .or(() -> rotated(onChain))
        .orElseGet(() -> fetched(onChain, peers));
  }

  /** An operator who names a candidate's hash must not get around the rules of a rotation. */
  private Optional<SecretHash> offer(SecretHash wanted, ChainSnapshot chain) {
    SecretHash own =
        rotation
            .find(wanted)
            .filter(candidate -> holder.find(wanted).isEmpty())
            .map(candidate -> candidate.earlierHashes().getLast())
            .orElse(wanted);
    return rotation.offerInsteadOf(own, chain);
  }

  /** Makes the secret with this hash the current one, if it may be; empty if the node lacks it. */
  private Optional<SecretCheck> adopt(SecretHash onChain) {
    return continuity
        .history()
        .find(onChain)
        .<SecretCheck>flatMap(continuity::refusal)
        .or(() -> holder.verify(onChain).map(SecretCheck.Verified::new));
  }

  private Optional<SecretCheck> rotated(SecretHash onChain) {
    rotation.find(onChain).ifPresent(holder::rotated);
    return adopt(onChain);
  }

  private SecretCheck fetched(SecretHash onChain, PeerSet peers) {
    SecretFetch.Outcome outcome = fetch.fetch(onChain, peers);
    outcome.fetched().ifPresent(found -> holder.synced(found.secret(), found.from()));
    return adopt(onChain).orElseGet(() -> missing(onChain, outcome, peers));
  }

  /**
   * A peer whose secret was seen to be another one holds none that counts; one that could not be
   * reached, or whose record can't be read, may hold the right one.
   */
  private SecretCheck missing(SecretHash onChain, SecretFetch.Outcome outcome, PeerSet peers) {
    String more = listener.missing(onChain);
    RefusingMembers.Statements said = refusing.ask(onChain, outcome.refusals(), peers);
    boolean mayBeSomewhere =
        said.mayHoldSecret()
            || !peers.unknown().isEmpty()
            || outcome.unanswered() > 0
            || peers.peers().stream()
                .filter(peer -> !outcome.wrong().contains(peer.wallet()))
                .anyMatch(reportsSecret);
    SecretCheck.NotYet why;
    if (peers.allowsNone(outcome.notAllowed())) {
      why = notAllowed(peers);
    } else if (outcome.unproven() > 0) {
      why = new SecretCheck.NotYet(Reason.SECRET_REFUSED, outcome.detail());
    } else if (said.awaited().isPresent()) {
      why = said.awaited().get();
    } else {
      why =
          new SecretCheck.NotYet(
              mayBeSomewhere ? Reason.SECRET_UNAVAILABLE : Reason.SECRET_LOST, outcome.detail());
    }
    return more.isEmpty() ? why : new SecretCheck.NotYet(why.reason(), why.detail() + "; " + more);
  }

  /** That the other members are there, and this node asks none of them. */
  static SecretCheck.NotYet notAllowed(PeerSet peers) {
    return new SecretCheck.NotYet(
        Reason.PEERS_NOT_ALLOWED,
        "this node may connect to no other member, of "
            + (peers.peers().size() + peers.unknown().size())
            + ": all have private addresses, and KMS_ALLOW_PRIVATE_PEERS is false");
  }
}
