package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.handover.OriginRecords;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.registry.Chain;
import io.novakms.registry.Member;
import io.novakms.registry.VersionStatus;
import io.novakms.registry.tx.Submission;
import io.novakms.secret.SecretCheck.NotYet;
import io.novakms.tee.Tee;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Acts while {@code KMSRegistry} has no hash. The node submits the hash of the secret that it has.
 * If it has none, it generates one as far as {@link GenerationRule} allows, and otherwise waits for
 * another node. This does not open the gate; the hash in a later read of the chain does.
 */
public final class SecretBootstrap {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  private static final String UNDECIDED =
      "a rotation is prepared, and this node offers its hash once the provider has returned every"
          + " recipient's record and, after a restart, all members are back: within two minutes";

  private static final String OVERTAKEN =
      "another node has set the hash first, and this node waits until its own readings show it";

  /** Asks the other members what they have of a secret. */
  @FunctionalInterface
  public interface Search {
    /** Returns the status of each of {@code peers} that answers within a bounded time. */
    Map<Wallet, PeerStatus> statusOf(PeerSet peers) throws InterruptedException;
  }

  private final MasterSecretHolder holder;
  private final Tee tee;
  private final Chain chain;
  private final SecretContinuity continuity;
  private final Search search;
  private final GenerationRule rule;
  private final OriginRecords origins;
  private SecretHash logged;

  /**
   * Creates a bootstrap.
   *
   * @param holder where the secret is kept
   * @param tee makes a new secret
   * @param chain takes the hash
   * @param continuity says which secret to offer
   * @param search asks the other members
   * @param origins records that this node generated a secret
   * @param ticker measures how long a member that holds a secret is waited for
   */
  public SecretBootstrap(
      MasterSecretHolder holder,
      Tee tee,
      Chain chain,
      SecretContinuity continuity,
      Search search,
      OriginRecords origins,
      Ticker ticker) {
    this.origins = origins;
    this.holder = holder;
    this.tee = tee;
    this.chain = chain;
    this.continuity = continuity;
    this.search = search;
    this.rule = new GenerationRule(continuity, search, ticker);
  }

  Search search() {
    return search;
  }

  /** Takes the next step; {@code offer} returns the hash to submit, given this node's own. */
  NotYet advance(Member self, PeerSet peers, Function<SecretHash, Optional<SecretHash>> offer) {
    if (self.versionStatus() != VersionStatus.ENROLLED) {
      return new NotYet(
          Reason.AWAITING_BOOTSTRAP,
          "this node's version is deprecated, so another node has to set the hash");
    }
    Optional<SecretHash> wanted = continuity.wanted();
    if (wanted.isEmpty()) {
      Optional<NotYet> obstacle = rule.obstacle(peers);
      if (obstacle.isPresent()) {
        return obstacle.get();
      }
    }
    if (continuity.history().latest().isEmpty()) {
      holder.sawNewCluster();
    }
    SecretHash own = wanted.orElseGet(this::generate);
    return offer
        .apply(own)
        .map(hash -> submit(hash, own))
        .orElseGet(() -> new NotYet(Reason.AWAITING_CHAIN, UNDECIDED));
  }

  private SecretHash generate() {
    SecretHash hash = holder.propose(this::draw);
    if (continuity.choice().allowsNew()) {
      continuity.choice().use(hash);
    }
    return hash;
  }

  private MasterSecret draw() {
    MasterSecret secret = MasterSecret.of(tee.random(MasterSecret.BYTES));
    origins.generatedHere(secret);
    return secret;
  }

  private NotYet submit(SecretHash hash, SecretHash own) {
    if (!hash.equals(logged)) {
      logged = hash;
      String whose = hash.equals(own) ? "" : ", which is that of the prepared rotation";
      LOG.log(Level.INFO, "the chain shows no hash: this node offers {0}{1}", hash, whose);
    }
    Submission submission = chain.submit(hash);
    return switch (submission.state()) {
      case PENDING, MINED -> new NotYet(Reason.AWAITING_CHAIN, submission.detail());
      case REVERTED, UNPAYABLE -> {
        // Other nodes must not wait for a new secret that this node can't get onto the chain.
        holder.withdraw();
        yield submission.wasOvertaken()
            ? new NotYet(Reason.AWAITING_CHAIN, OVERTAKEN)
            : new NotYet(Reason.HASH_REFUSED, submission.detail());
      }
    };
  }
}
