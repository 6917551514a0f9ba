package io.novakms.wiring;

import io.novakms.debt.StoreTrust;
import io.novakms.debt.TrustDuties;
import io.novakms.node.JournalReading;
import io.novakms.node.OpeningConditions;
import io.novakms.node.StaleData;
import io.novakms.node.WarmUp;
import io.novakms.peer.Probe;
import io.novakms.quorum.CatchUp;
import io.novakms.sync.CaughtUpPoll;
import io.novakms.sync.process.ProcessWatch;
import io.novakms.sync.snapshot.ReplacementPull;
import io.novakms.sync.snapshot.SnapshotPull;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;

/** The parts of a node that decide whether its data is complete enough to open the gate. */
@NodeScoped
final class OpeningGraph {
  final StoreTrust trust;
  final TrustDuties trustDuties;
  @Produces @Singleton final WarmUp warmUp;
  final StaleData stale;
  final ProcessWatch process;
  final Optional<JournalReading> journal;
  final OpeningConditions conditions;

  @Inject
  OpeningGraph(
      LocalGraph node,
      StorageGraph storage,
      SecretBean secret,
      PeerGraph peers,
      ReplicationGraph replication) {
    CatchUp catchUp = peers.catchUp;
    SnapshotPull pull = replication.pull;
    this.stale = newStaleData(node, storage, peers, pull, catchUp);
    this.trust = storage.trust;
    this.trustDuties =
        new TrustDuties(
            trust,
            new TrustDuties.Local(storage.journal, storage.log, secret.isNew),
            new TrustDuties.Cluster(catchUp, peers.memberships, pull, peers.processFence.losses()));
    this.warmUp = new WarmUp(node.config.http().warmUp(), node.ticker, node.ticks::tickNow);
    this.process =
        new ProcessWatch(peers.ownProcess, peers.processFence, peers.positions, peers.context);
    ReplacementPull replacement =
        new ReplacementPull(
            peers.context,
            replication.intake,
            replication.transfers,
            wallet -> peers.health.of(wallet).flatMap(Probe::status),
            node.config.tick().timeout().dividedBy(4));
    this.journal =
        storage.journal.map(kept -> new JournalReading(kept, stale, trust, process, replacement));
    this.conditions =
        new OpeningConditions(
            replication.legacy,
            stale,
            journal,
            secret.secondHolder,
            pull,
            replication.locks,
            trustDuties,
            process,
            warmUp);
    peers.processFence.losses().onConsent(() -> followConsent(node));
    node.shutdown.register(NodeShutdown.Part.JOURNAL_NOTE, trustDuties::note);
  }

  private void followConsent(LocalGraph node) {
    journal.ifPresent(JournalReading::salvageIfAllowed);
    node.ticks.tickNow();
  }

  private static StaleData newStaleData(
      LocalGraph node, StorageGraph storage, PeerGraph peers, SnapshotPull pull, CatchUp catchUp) {
    CaughtUpPoll poll =
        new CaughtUpPoll(peers.transport, node.tee::wallet, node.scheduler, node.requestTime());
    return new StaleData(
        new StaleData.Parts(
            storage.store, storage.journal, pull, catchUp, peers.health::of, poll::confirmations),
        node.config.writes().concern(),
        node.config.store().tombstoneRetention(),
        storage.forgetting,
        node.files);
  }
}
