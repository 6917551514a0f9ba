package io.novakms.secret;

import io.novakms.model.Majority;
import io.novakms.model.Reason;
import io.novakms.model.SecretHolding;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.registry.VersionStatus;
import io.novakms.secret.SecretCheck.NotYet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a node without a master secret may generate one. It may only if nothing shows
 * that the cluster has or had one, and enough members have said that they hold none: a majority, or
 * with {@code KMS_NEW_SECRET=ask} all. Not thread-safe: for the tick alone.
 */
final class GenerationRule {
  /** How long the node waits for another one that holds a secret before it warns. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String TO_START_OVER =
      " Only if it is lost for good, run 'nova-kms node use-secret new' at this node";

  private final SecretHistory history;
  private final SecretChoice choice;
  private final SecretBootstrap.Search search;
  private final Ticker ticker;
  private Wallet awaited;
  private long awaitedSince;

  GenerationRule(SecretContinuity continuity, SecretBootstrap.Search search, Ticker ticker) {
    this.history = continuity.history();
    this.choice = continuity.choice();
    this.search = search;
    this.ticker = ticker;
  }

  /** Asks the members if necessary, and returns why no secret may be generated now. */
  Optional<NotYet> obstacle(PeerSet peers) {
    return choice
        .whyNotGenerate()
        .map(why -> waiting("this node has no master secret to offer, and " + why))
        .or(() -> history.directoryFault().map(why -> new NotYet(Reason.JOURNAL_UNUSABLE, why)))
        .or(() -> unaskable(peers))
        .or(() -> amongMembers(peers));
  }

  private static Optional<NotYet> unaskable(PeerSet peers) {
    if (peers.allowsNone(0)) {
      return Optional.of(MasterSecretReconciler.notAllowed(peers));
    }
    return peers.unknown().entrySet().stream()
        .findFirst()
        .map(
            one ->
                waiting(
                    "member " + one.getKey() + " can't be asked for a secret: " + one.getValue()));
  }

  private Optional<NotYet> amongMembers(PeerSet peers) {
    Reports reports;
    try {
      reports = new Reports(peers, search.statusOf(peers));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of(waiting("interrupted while peers were asked whether they hold a secret"));
    }
    Optional<Peer> holder = reports.holder();
    if (holder.isPresent()) {
      return holder.map(other -> waitingFor(other, reports.makesProgress(other)));
    }
    awaited = null;
    Optional<NotYet> earlier = choice.allowsNew() ? Optional.empty() : earlierSecret(reports);
    return earlier.or(() -> tooFew(reports));
  }

  private Optional<NotYet> earlierSecret(Reports reports) {
    return history
        .traces()
        .map(hash -> "KMS_DATA_DIR has files of the master secret " + hash)
        .or(() -> reports.name(SecretHolding.EARLIER, " knows of an earlier master secret"))
        .or(() -> reports.name(SecretHolding.UNREADABLE, " can't read its files"))
        .map(
            fact ->
                new NotYet(
                    Reason.SECRET_NEEDS_CONSENT,
                    "the chain has no hash, and "
                        + fact
                        + ", so this node generates none. Start or repair a member that has the"
                        + " secret, or see 'If the chain has no hash' in docs/guide/custody.md."
                        + TO_START_OVER));
  }

  private Optional<NotYet> tooFew(Reports reports) {
    List<Peer> silent = reports.saying(SecretHolding.UNKNOWN, SecretHolding.UNREADABLE);
    int members = reports.peers().peers().size() + 1;
    boolean needsAll = choice.settings().asks();
    if (members - silent.size() >= (needsAll ? members : new Majority(members).size())) {
      return Optional.empty();
    }
    String who = needsAll ? "every member (KMS_NEW_SECRET=ask)" : "a majority of the members";
    String detail =
        "a master secret is generated only once %s has said that it holds none. %s of %s have not,"
            + " such as %s: start them, or remove them from the registry if they are gone for good";
    return Optional.of(waiting(detail.formatted(who, silent.size(), members, name(silent.get(0)))));
  }

  /** Another node has a secret that the chain does not know: it may be about to set the hash. */
  private NotYet waitingFor(Peer other, boolean makesProgress) {
    long now = ticker.nanos();
    if (!other.wallet().equals(awaited)) {
      awaited = other.wallet();
      awaitedSince = now;
    }
    String who = name(other) + " holds a secret";
    if (other.member().versionStatus() != VersionStatus.ENROLLED) {
      return stuck(who + " and can't set its hash, since its version is not ENROLLED");
    }
    Duration waited = Duration.ofNanos(now - awaitedSince);
    return waited.compareTo(makesProgress ? Reason.MAX_START_STEP : PATIENCE) < 0
        ? waiting(who + " and has to set its hash")
        : stuck(who + " and has not set its hash for " + waited.toMinutes() + " minutes");
  }

  private static NotYet stuck(String detail) {
    return new NotYet(
        Reason.AWAITING_HOLDER,
        detail
            + ": let it set the hash (an ENROLLED version, funds for the transaction), or name its"
            + " hash at this node with 'nova-kms node use-secret'. Only if nobody needs that"
            + " secret, stop and remove that node");
  }

  private static NotYet waiting(String detail) {
    return new NotYet(Reason.AWAITING_BOOTSTRAP, detail);
  }

  static String name(Peer peer) {
    return "peer " + peer.url() + " (" + peer.wallet() + ")";
  }

  /** The statuses of the peers that answered. */
  private record Reports(PeerSet peers, Map<Wallet, PeerStatus> statuses) {
    Optional<Peer> holder() {
      return saying(SecretHolding.VERIFIED, SecretHolding.UNVERIFIED).stream().findFirst();
    }

    /** Returns whether {@code holder} waits for confirmations, or has already seen its hash. */
    boolean makesProgress(Peer holder) {
      PeerStatus status = statuses.get(holder.wallet());
      return status.serviceAvailable()
          || status.details().reason().flatMap(Reason::of).filter(Reason::isStartStep).isPresent();
    }

    Optional<String> name(SecretHolding holding, String predicate) {
      return saying(holding).stream().findFirst().map(one -> GenerationRule.name(one) + predicate);
    }

    List<Peer> saying(SecretHolding... any) {
      return peers.peers().stream().filter(peer -> List.of(any).contains(said(peer))).toList();
    }

    /** Another node at a member's URL can't say that the member has no secret. */
    private SecretHolding said(Peer peer) {
      return Optional.ofNullable(statuses.get(peer.wallet()))
          .filter(one -> one.hasSecret() || one.wallet().map(peer.wallet()::equals).orElse(true))
          .map(PeerStatus::holding)
          .orElse(SecretHolding.UNKNOWN);
    }
  }
}
