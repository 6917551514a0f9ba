package io.novakms.wiring;

import io.novakms.node.ClockSkewMonitor;
import io.novakms.node.ClockWitnesses;
import io.novakms.node.NodeTick;
import jakarta.inject.Inject;

/** The parts of a node that compare its clock with those of the chain and of its peers. */
@NodeScoped
final class ClockGraph {
  final NodeTick.ClockCheck check;

  @Inject
  ClockGraph(LocalGraph node, PeerGraph peers, GraceGraph grace) {
    ClockSkewMonitor monitor =
        new ClockSkewMonitor(
            node.clock,
            node.ticker,
            node.config.store().maxClockSkew(),
            node.config.chain().confirmations(),
            peers.clocks::offsets,
            peers.clocks::provenOffsets);
    this.check = new ClockWitnesses(monitor, node.gate, grace.poll, node.scheduler);
    node.metrics.watch(monitor);
  }
}
