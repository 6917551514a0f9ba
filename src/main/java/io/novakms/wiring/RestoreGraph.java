package io.novakms.wiring;

import io.novakms.node.ClusterRestore;
import io.novakms.node.LossConsent;
import io.novakms.node.OtherMembers;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/** The parts of a node that spread a consent to a loss, or a restored backup, over the cluster. */
@NodeScoped
public final class RestoreGraph {
  @Produces @Singleton final LossConsent consent;
  @Produces @Singleton final ClusterRestore restore;

  @Inject
  RestoreGraph(
      LocalGraph node,
      TickBean tick,
      PeerGraph peers,
      ReplicationGraph replication,
      OpeningGraph opening) {
    OtherMembers members =
        new OtherMembers(
            peers.context,
            node.members::current,
            node.gate::lastVerifiedSecret,
            opening.process,
            peers.processFence.losses(),
            replication.repair);
    this.consent =
        new LossConsent(opening.trust, opening.journal, node.gate, tick.maintenance, members);
    this.restore = new ClusterRestore(consent);
  }
}
