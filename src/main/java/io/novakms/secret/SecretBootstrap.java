package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.registry.Chain;
import io.novakms.registry.Member;
import io.novakms.registry.VersionStatus;
import io.novakms.registry.tx.Submission;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.Tee;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The bootstrap of the master secret while {@code KMSRegistry} has no hash: the node submits its
 * own secret's hash, where it may, and otherwise waits for another node. A node that has none takes
 * the one that it served with before it restarted, where its TEE kept that, and makes one only
 * where there never was any. This does not open the gate; the hash in a later read of the chain
 * does.
 */
public final class SecretBootstrap {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  /** How long the node waits for another one that holds a secret before it warns. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String UNDECIDED =
      "a rotation is prepared, and the provider has not yet returned every recipient's record";

  /** Finds out whether another node holds a secret, so that this one must not make its own. */
  @FunctionalInterface
  public interface Search {
    /**
     * Asks all {@code peers} that can be reached, within a bounded time; the first that says so.
     */
    Optional<Peer> holderAmong(PeerSet peers) throws InterruptedException;
  }

  private final MasterSecretHolder holder;
  private final Tee tee;
  private final Chain chain;
  private final boolean mayGenerate;
  private final Search search;
  private final Ticker ticker;
  private Wallet awaited;
  private long awaitedSince;

  /**
   * A bootstrap.
   *
   * @param holder where the secret is kept
   * @param tee makes a new secret
   * @param chain takes the hash
   * @param mayGenerate whether a new secret may be made at all
   * @param search looks for a peer that holds a secret already
   * @param ticker measures how long such a one is waited for
   */
  public SecretBootstrap(
      MasterSecretHolder holder,
      Tee tee,
      Chain chain,
      boolean mayGenerate,
      Search search,
      Ticker ticker) {
    this.ticker = ticker;
    this.holder = holder;
    this.tee = tee;
    this.chain = chain;
    this.mayGenerate = mayGenerate;
    this.search = search;
  }

  /** Takes the next step; {@code offer} returns the hash to submit, given this node's secret. */
  SecretCheck.NotYet advance(
      Member self, PeerSet peers, Function<MasterSecret, Optional<SecretHash>> offer) {
    if (self.versionStatus() != VersionStatus.ENROLLED) {
      return waiting("this node's version is deprecated, so another node has to set the hash");
    }
    if (holder.secret().isEmpty()) {
      if (!mayGenerate) {
        return waiting("this node has no master secret, and KMS_BOOTSTRAP is not 'generate'");
      }
      if (peers.allowsNone(0)) {
        return MasterSecretReconciler.notAllowed(peers);
      }
      if (!peers.unknown().isEmpty()) {
        return waiting(
            "member "
                + peers.unknown().keySet().iterator().next()
                + " can't be asked for a secret: "
                + peers.unknown().values().iterator().next());
      }
      Optional<Peer> other;
      try {
        other = search.holderAmong(peers);
      } catch (InterruptedException e) {
        // A peer that has not answered may hold a secret, so none is made.
        Thread.currentThread().interrupt();
        return waiting("interrupted while peers were asked whether they hold a secret");
      }
      if (other.isPresent()) {
        return waitingFor(other.get());
      }
      awaited = null;
      holder.propose(this::former, () -> MasterSecret.of(tee.random(MasterSecret.BYTES)));
    }
    return offer
        .apply(holder.secret().orElseThrow())
        .map(this::submit)
        .orElseGet(() -> new SecretCheck.NotYet(Reason.AWAITING_CHAIN, UNDECIDED));
  }

  /** A secret that served is better than a new one: apps have keys of it, and journals are its. */
  private Optional<MasterSecret> former() {
    Optional<MasterSecret> latest = tee.sealedSecrets().flatMap(SealedSecrets::latest);
    latest.ifPresent(
        secret ->
            LOG.log(
                Level.WARNING,
                "the chain shows no hash: this node offers the hash of the master secret that"
                    + " it served before, {0}, and does not generate a new one",
                secret.hash()));
    return latest;
  }

  private SecretCheck.NotYet submit(SecretHash hash) {
    Submission submission = chain.submit(hash);
    return switch (submission.state()) {
      case PENDING, MINED -> new SecretCheck.NotYet(Reason.AWAITING_CHAIN, submission.detail());
      case REVERTED, UNPAYABLE -> {
        // Other nodes must not wait for a secret that this node can't get onto the chain. One that
        // would not propose it again keeps it: custodians may just have given it back.
        if (mayGenerate) {
          holder.withdraw();
        }
        yield new SecretCheck.NotYet(Reason.HASH_REFUSED, submission.detail());
      }
    };
  }

  /** Another node has a secret that the chain does not know: it may be about to set the hash. */
  private SecretCheck.NotYet waitingFor(Peer other) {
    long now = ticker.nanos();
    if (!other.wallet().equals(awaited)) {
      awaited = other.wallet();
      awaitedSince = now;
    }
    String who = "peer " + other.url() + " (" + other.wallet() + ") holds a secret";
    if (other.member().versionStatus() != VersionStatus.ENROLLED) {
      return stuck(who + " and can't set its hash, since its version is not ENROLLED");
    }
    Duration waited = Duration.ofNanos(now - awaitedSince);
    return waited.compareTo(PATIENCE) < 0
        ? waiting(who + " and has to set its hash")
        : stuck(who + " and has not set its hash for " + waited.toMinutes() + " minutes");
  }

  private static SecretCheck.NotYet stuck(String detail) {
    return new SecretCheck.NotYet(
        Reason.AWAITING_HOLDER,
        detail
            + ": let it set the hash (an ENROLLED version, funds for the transaction), or give this"
            + " node its secret as a seed, or stop it: then this node makes a new secret");
  }

  private static SecretCheck.NotYet waiting(String detail) {
    return new SecretCheck.NotYet(Reason.AWAITING_BOOTSTRAP, detail);
  }
}
