package io.novakms.node;

import io.novakms.debt.StoreTrust;
import io.novakms.journal.BackupReport;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncContext;
import io.novakms.sync.process.LossReports;
import io.novakms.trust.TrustEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Lets a backup that was merged at one node recover the whole cluster. A member's loss ends only if
 * the member reported it before it took all records, so a restore never excuses a later loss.
 * Thread-safe.
 */
public final class ClusterRestore {
  private static final Duration REPORT_TIME = Duration.ofSeconds(5);
  private static final Duration OPENING_TIME = Duration.ofSeconds(20);
  private static final Duration OPENING_POLL = Duration.ofMillis(500);

  /** Members fetch a recovered master secret at their next tick, and take no records before. */
  private static final Duration MAJORITY_TIME = Duration.ofSeconds(40);

  private static final Duration MAJORITY_POLL = Duration.ofSeconds(2);

  private final StoreTrust trust;
  private final Maintenance maintenance;
  private final OtherMembers cluster;
  private final LossConsent consent;
  private final SyncContext context;

  /**
   * The outcome of a restore.
   *
   * @param problem why a node still waits for lost data, and what to do
   */
  public record Result(DrainResult delivery, Optional<String> problem) {}

  /** Creates the restore of a node. */
  public ClusterRestore(LossConsent consent) {
    this.trust = consent.trust();
    this.maintenance = consent.maintenance();
    this.cluster = consent.members();
    this.consent = consent;
    this.context = cluster.context();
  }

  /**
   * Salvages this node's journal before a backup is merged, if it is damaged and unread, so that
   * the restore loses no intact later write.
   *
   * @param preview checks the backup, or its beginning, without merging it
   * @throws KmsException CONFLICT if the backup is incomplete, and so no consent to a loss;
   *     UNAVAILABLE if the salvage stalls, or exceeds {@link LossConsent#TIME_LIMIT}
   */
  public <E extends Exception> void prepare(Preview<E> preview) throws E {
    if (!trust.current().hasUnreadDamage()) {
      return;
    }
    if (!preview.read().replacesLostData()) {
      throw new KmsException(
          KmsException.Kind.CONFLICT,
          "this node's journal is damaged, and an incomplete backup cannot replace it. Restore a"
              + " complete backup, or first run 'nova-kms node lost self'. Nothing was changed");
    }
    new ClusterSalvage(consent, LossConsent.TIME_LIMIT).salvageOwn();
  }

  /** Returns whether this node, or a member that it asks now, reports lost data. */
  public boolean isLossReported() {
    if (trust.lacksData()) {
      return true;
    }
    afterTheirReports(
        new Patience(context, REPORT_TIME), (_, _) -> CompletableFuture.completedFuture(null));
    return waitingMembers().isPresent();
  }

  /** Reads a backup without changing anything. */
  @FunctionalInterface
  public interface Preview<E extends Exception> {
    /** Returns the backup's label, and the totals of the part that was read. */
    BackupReport read() throws E;
  }

  /** Pushes the merged records within {@code time}, and ends losses if the backup is complete. */
  public Result finish(BackupReport backup, Duration time) {
    if (!backup.replacesLostData()) {
      return new Result(maintenance.pushNow(time), trust.problem());
    }
    Patience limit = new Patience(context, time);
    try {
      // The damaged members get the restored records here, which can take as long as the push.
      new ClusterSalvage(consent, time).salvageAll();
    } catch (KmsException e) {
      return new Result(maintenance.pushNow(limit.left()), Optional.of(e.getMessage()));
    }
    Patience majority = new Patience(context, trust.isLost() ? MAJORITY_TIME : Duration.ZERO);
    trust.apply(new TrustEvent.Restored(Optional.empty(), trust.current().currentLoss()));
    awaitOpening();
    // Members acknowledge no push until their loss has ended.
    recoverMembers(limit);
    DrainResult delivery = maintenance.pushNow(limit.left());
    while (delivery.notReplicated() > 0 && majority.hasTime()) {
      majority.pause(MAJORITY_POLL);
      recoverMembers(limit);
      delivery = maintenance.pushNow(limit.left());
    }
    recoverMembers(limit);
    trust.awaitConsentStored();
    return new Result(delivery, trust.problem().or(this::waitingMembers));
  }

  /**
   * Runs ticks until they open the gate, for up to 20 seconds, if a restore has just allowed it.
   */
  public void awaitOpening() {
    Patience opening = new Patience(context, OPENING_TIME);
    while (trust.followGate().isRestored() && opening.hasTime()) {
      maintenance.tickNow();
      opening.pause(OPENING_POLL);
    }
  }

  private void recoverMembers(Patience limit) {
    afterTheirReports(limit, (secret, peer) -> recover(secret, peer, limit));
  }

  /** Asks each member for its present loss, and then runs {@code step} with it. */
  private void afterTheirReports(
      Patience limit, BiFunction<VerifiedSecret, Peer, CompletableFuture<?>> step) {
    cluster.ask(
        cluster.peers().get().peers(),
        (key, peer) -> cluster.process().push(peer, key).thenCompose(_ -> step.apply(key, peer)),
        limit.left());
  }

  private CompletableFuture<?> recover(VerifiedSecret secret, Peer peer, Patience limit) {
    Wallet member = peer.wallet();
    Optional<LossReports.Loss> reported = cluster.losses().of(member);
    if (reported.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return cluster
        .repair()
        .copyTo(secret, peer, limit::hasTime)
        .thenCompose(
            tookAll -> {
              if (tookAll) {
                cluster.losses().restored(member, reported.get());
              }
              return cluster.process().push(peer, secret);
            });
  }

  private Optional<String> waitingMembers() {
    String members =
        cluster.peers().get().wallets().stream()
            .filter(member -> cluster.losses().of(member).isPresent())
            .sorted()
            .map(Wallet::toString)
            .collect(Collectors.joining(", "));
    return members.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "these members did not take all records, and still wait for their lost data: "
                + members
                + ". Repeat the restore, or run it at each of them");
  }
}
