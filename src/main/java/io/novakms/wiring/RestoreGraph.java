package io.novakms.wiring;

import io.novakms.node.ClusterRestore;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/** The part of a node that spreads a restored backup over the cluster. */
@NodeScoped
public final class RestoreGraph {
  @Produces @Singleton final ClusterRestore restore;

  @Inject
  RestoreGraph(
      LocalGraph node,
      TickBean tick,
      ProcessGraph processes,
      MembershipGraph membership,
      ReplicationGraph replication,
      OpeningGraph opening) {
    this.restore =
        new ClusterRestore(
            opening.trust,
            node.gate,
            tick.maintenance,
            new ClusterRestore.Cluster(
                membership.context,
                node.members::current,
                opening.process,
                processes.fence.losses(),
                replication.repair));
  }
}
