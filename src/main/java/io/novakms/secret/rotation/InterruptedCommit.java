package io.novakms.secret.rotation;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.FileLane;
import io.novakms.journal.NodeJournal;
import io.novakms.journal.RewriteState;
import io.novakms.message.CandidateState;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerSet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.secret.PendingRotation;
import io.novakms.secret.SecretBootstrap;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.SecretTraces;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lets nodes with journals finish a commit by themselves if they restart while the hash is zero.
 *
 * <p>A journal from before a rotation normally needs an operator's consent, because a thief of the
 * old secret can forge one afterwards. A node that sees the zero hash and then its prepared
 * candidate's was running when the rotation took effect. It would have read the same journal had it
 * started one block earlier, so it needs no consent. To give the other members the same chance, a
 * restarted node waits for all of them before it offers the candidate: those that have restarted
 * catch up only together. For the tick alone.
 */
public final class InterruptedCommit implements PendingRotation {
  /** How long a restarted node waits for the others. */
  static final Duration FOR_MEMBERS = Duration.ofMinutes(2);

  /** How long after its last reading of the zero hash a node may read the older journal. */
  static final Duration FOR_JOURNAL = Duration.ofMinutes(10);

  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  /** The reasons of a member that reads the zero hash. */
  private static final Set<String> SEES_RESET =
      Set.of(
          Reason.AWAITING_BOOTSTRAP.code(),
          Reason.AWAITING_CHAIN.code(),
          Reason.AWAITING_HOLDER.code(),
          Reason.SECRET_NEEDS_CONSENT.code(),
          Reason.HASH_REFUSED.code());

  private final PendingRotation rotation;
  private final Candidates candidates;
  private final Node node;
  private final Ticker ticker;
  private Reset reset;

  /** The parts of the node; {@code needsConsent} says whether it is closed for its journal. */
  public record Node(
      NodeJournal journal,
      FileLane lane,
      Supplier<PeerSet> peers,
      SecretBootstrap.Search search,
      BooleanSupplier needsConsent) {}

  /** When the zero hash was first and last seen while {@code candidate} was prepared. */
  private record Reset(SecretHash candidate, long firstSeen, long lastSeen) {}

  /** Adds the handling of restarts to {@code rotation}. */
  public InterruptedCommit(
      PendingRotation rotation, Candidates candidates, Node node, Ticker ticker) {
    this.rotation = rotation;
    this.candidates = candidates;
    this.node = node;
    this.ticker = ticker;
  }

  @Override
  public Optional<SecretHash> offerInsteadOf(SecretHash own, ChainSnapshot chain) {
    return rotation.offerInsteadOf(own, chain).filter(hash -> hash.equals(own) || mayCommit());
  }

  private boolean mayCommit() {
    boolean hasRestarted = node.journal().rewriteState() == RewriteState.UNKNOWN;
    if (!hasRestarted || reset != null && isPast(reset.firstSeen(), FOR_MEMBERS)) {
      return true;
    }
    PeerSet peers = node.peers().get();
    try {
      long back =
          node.search().statusOf(peers).values().stream()
              .filter(status -> status.details().reason().filter(SEES_RESET::contains).isPresent())
              .count();
      return back == peers.wallets().size();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public Optional<MasterSecret> find(SecretHash onChain) {
    return rotation.find(onChain);
  }

  @Override
  public void checked(ChainSnapshot chain, PeerSet peers, SecretCheck check, boolean isKept) {
    rotation.checked(chain, peers, check, isKept);
    if (chain.masterSecretHash().isEmpty()) {
      candidates
          .active()
          .map(KeptCandidate::facts)
          .filter(facts -> facts.state() == CandidateState.PREPARED)
          .ifPresent(facts -> sawReset(facts.hash()));
    } else if (reset != null && check instanceof SecretCheck.Verified verified) {
      if (!verified.secret().hash().equals(reset.candidate())
          || isPast(reset.lastSeen(), FOR_JOURNAL)) {
        reset = null;
      } else if (node.needsConsent().getAsBoolean()) {
        readJournalFromBefore(verified.secret().secret());
      }
    }
  }

  private void sawReset(SecretHash candidate) {
    long now = ticker.nanos();
    boolean isSame = reset != null && reset.candidate().equals(candidate);
    reset = new Reset(candidate, isSame ? reset.firstSeen() : now, now);
  }

  private void readJournalFromBefore(MasterSecret secret) {
    List<SecretHash> retiredBefore = secret.earlierHashes().subList(0, secret.generation() - 1);
    try {
      // A journal of a generation that an earlier rotation retired still needs consent.
      SecretTraces journals = SecretTraces.ofJournals(node.lane());
      if (node.journal().rewriteState() == RewriteState.UNREAD
          && retiredBefore.stream().noneMatch(journals::include)) {
        LOG.log(
            Level.INFO, "this node started before the rotation took effect: reading its journal");
        node.journal().readOlderJournal();
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "KMS_DATA_DIR can't be listed", e);
    }
  }

  private boolean isPast(long since, Duration time) {
    return ticker.nanos() - since >= time.toNanos();
  }
}
