package io.novakms.debt;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.DurableLog;
import io.novakms.journal.NodeJournal;
import io.novakms.model.KmsException;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.membership.KnownMemberships;
import io.novakms.sync.process.LossReports;
import io.novakms.sync.snapshot.SnapshotPull;
import io.novakms.trust.Coverage;
import io.novakms.trust.TrustEvent;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Passes what each tick finds to the {@link StoreTrust}. Used by the tick and at shutdown. */
public final class TrustDuties {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private final StoreTrust trust;
  private final Local local;
  private final Cluster cluster;

  /** The origin of the secret whose journal is in use. */
  private volatile Optional<SecretHash> journalOf = Optional.empty();

  /**
   * The parts of this node.
   *
   * @param isNew tests whether this process knows that nothing was stored under a secret
   */
  public record Local(
      Optional<NodeJournal> journal, DurableLog log, Predicate<VerifiedSecret> isNew) {}

  /** The parts that know about the other members. */
  public record Cluster(
      CatchUp catchUp, KnownMemberships memberships, SnapshotPull pull, LossReports losses) {}

  /** Creates the duties of a node. */
  public TrustDuties(StoreTrust trust, Local local, Cluster cluster) {
    this.trust = trust;
    this.local = local;
    this.cluster = cluster;
  }

  /** Must be called at each tick, before the membership is read under {@code secret}. */
  public void begin(VerifiedSecret secret) {
    trust
        .use(secret.secret().firstHash(), local.isNew().test(secret))
        .ifPresent(
            noted -> {
              journalOf = Optional.empty();
              cluster.memberships().restore(noted);
            });
    trust.followGate();
  }

  /**
   * Takes a snapshot as {@link SnapshotPull#missing} does, and names a loss as the reason to wait.
   */
  public Optional<NotReady> missingSnapshot(VerifiedSecret secret, PeerSet peers) {
    journalOf = Optional.of(secret.secret().firstHash());
    SnapshotPull pull = cluster.pull();
    Optional<NotReady> missing = pull.missing(secret, peers);
    if (pull.giver().filter(member -> cluster.losses().of(member).isEmpty()).isPresent()) {
      trust.apply(TrustEvent.Simple.SNAPSHOT_TAKEN);
    }
    if (missing.isEmpty() && trust.current().needsData()) {
      countLegacyMembers();
    }
    trust.apply(new TrustEvent.Searched(missing.isEmpty(), pull.findsNoSource()));
    return missing
        .filter(waits -> waits.reason() == Reason.AWAITING_SNAPSHOT)
        .flatMap(waits -> trust.problem(pull.progress()))
        .map(problem -> new NotReady(Reason.JOURNAL_LOST, problem))
        .or(() -> missing);
  }

  /** Legacy members never say that they have caught up, so their snapshot has to be enough. */
  private void countLegacyMembers() {
    cluster
        .catchUp()
        .members()
        .filter(known -> known.askable().isEmpty() && !known.legacy().isEmpty())
        .map(known -> new Coverage(List.of(known.legacy()), known.legacy(), Set.of()))
        .ifPresent(coverage -> trust.apply(new TrustEvent.Merged(coverage)));
  }

  /**
   * Waits until a new journal has a position, so that it is noted before it takes an app's write.
   */
  public void awaitPosition() {
    if (local.journal().filter(journal -> journal.position().isEmpty()).isPresent()) {
      try {
        local.log().awaitDurable();
      } catch (KmsException e) {
        LOG.log(Level.DEBUG, "the next tick notes the journal: {0}", e.getMessage());
      }
    }
  }

  /** Notes the journal at once if opening the gate has ended an empty start. */
  public void gateOpened() {
    if (trust.current().debt().isPresent()) {
      note();
    }
  }

  /** Notes the memberships, and how far the journal reaches now. */
  public void note() {
    trust.followGate();
    trust.keep(cluster.catchUp().memberships().log());
    if (journalOf.filter(trust::isAbout).isPresent()) {
      local
          .journal()
          .flatMap(NodeJournal::position)
          .map(TrustEvent.Reached::new)
          .ifPresent(trust::apply);
    }
  }
}
