package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.message.DeltaRequest;
import io.novakms.message.LockPage;
import io.novakms.message.LookupRequest;
import io.novakms.message.MembershipReport;
import io.novakms.message.ReadRequest;
import io.novakms.message.RepairRequest;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotRequest;
import io.novakms.node.GateState.Unavailable;
import io.novakms.quorum.CatchUp;
import io.novakms.store.BatchLimit;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataStore;
import io.novakms.sync.DeltaHandler;
import io.novakms.sync.Payload;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.claim.Claims;
import io.novakms.sync.legacy.SnapshotHandler;
import io.novakms.sync.lookup.LookupHandler;
import io.novakms.sync.repair.RepairHandler;
import io.novakms.sync.snapshot.LockPageHandler;
import io.novakms.sync.snapshot.SnapshotPageHandler;
import io.novakms.sync.snapshot.SnapshotPull;
import jakarta.inject.Inject;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * The handlers of the peers' requests that are about records and members. {@link SyncHandlers}
 * lists the steps that a request passes before it reaches one.
 */
@NodeScoped
final class RecordHandlers {
  final Map<String, SyncHandler> byType;

  @Inject
  RecordHandlers(
      LocalGraph node,
      StorageGraph storage,
      PeerGraph peers,
      ReplicationGraph replication,
      QuorumGraph quorum) {
    KmsConfig.Sync settings = node.config.sync();
    DataStore store = storage.store;
    ChangeFeed feed = store.feed();
    Claims claims = quorum.keptClaims;
    CatchUp catchUp = peers.catchUp;
    SnapshotPull pull = replication.pull;
    BatchLimit batch = Payload.batch(settings.batchSize(), settings.maxPayloadBytes());
    long onePiece = Payload.onePiece(settings.maxPayloadBytes(), node.config.inEnclave());
    Map<String, SyncHandler> all = new HashMap<>(claims.handlers());
    all.put(
        DeltaRequest.TYPE,
        new DeltaHandler(replication.intake, store, storage.incarnations, storage.trust::isHolder));
    all.put(LookupRequest.TYPE, new LookupHandler(store, catchUp, batch));
    all.put(ReadRequest.TYPE, quorum.fresh.handler());
    all.put(
        SnapshotPageRequest.TYPE,
        new SnapshotPageHandler(feed, settings, pull::isComplete, catchUp));
    all.put(
        RepairRequest.TYPE,
        new RepairHandler(replication.repaired, feed, settings, replication.repair, catchUp));
    all.put(
        LockPage.TYPE,
        new LockPageHandler(
            store,
            pull,
            replication.locks,
            batch,
            () -> storage.journal.filter(journal -> journal.status().isEmpty()).isPresent(),
            () -> node.gate.snapshot().closed().map(Unavailable::reason)));
    all.put(
        SnapshotRequest.TYPE, new SnapshotHandler(feed, onePiece, pull::isComplete, store.clock()));
    all.put(MembershipReport.TYPE, quorum.change::answer);
    this.byType = Collections.unmodifiableMap(all);
  }
}
