package io.novakms.wiring;

import io.novakms.keys.apps.RemovalUpkeep;
import io.novakms.keys.apps.Removals;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/** The parts of a node that keep refusing a caller whose removal the chain has lost. */
@NodeScoped
final class RemovalGraph {
  @Produces @Singleton final Removals removals;
  final RemovalUpkeep upkeep;

  @Inject
  RemovalGraph(LocalGraph node, RegistryBean registry, KeyGraph keys) {
    this.removals =
        new Removals(
            keys.records,
            new Removals.Node(
                // Until it first opens, a node may lack its journal and the members' records.
                () -> node.gate.lastVerifiedSecret().filter(_ -> node.gate.openings() > 0),
                node.tee::wallet,
                // Several providers have to agree, so none can invent a removal.
                () ->
                    node.config.chain().urls().size() > 1
                        || node.members.current().peers().isEmpty()));
    this.upkeep =
        new RemovalUpkeep(
            removals, registry.chain, registry.chain::setbacks, node.scheduler, node.ticker);
    registry.chain.follow(removals);
  }
}
