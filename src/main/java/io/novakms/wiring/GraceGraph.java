package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.message.CallerList;
import io.novakms.message.OutageReport;
import io.novakms.node.CallerExchange;
import io.novakms.node.ChainGrace;
import io.novakms.node.ChainReads;
import io.novakms.node.ClockSkewMonitor;
import io.novakms.node.ClockWitnesses;
import io.novakms.node.NodeTick;
import io.novakms.node.OutagePoll;
import io.novakms.node.OutageReadiness;
import io.novakms.registry.RecentCallers;
import io.novakms.registry.Web3Chain;
import io.novakms.sync.SyncHandler;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Map;

/**
 * The parts of a node that carry it through an outage of the chain, or a wrong time in its blocks.
 */
@NodeScoped
final class GraceGraph {
  final OutageReadiness readiness;
  final NodeTick.ClockCheck clocks;

  private final LocalGraph node;
  private final Web3Chain chain;
  private final ChainReads reads;
  private final CallerExchange exchange;

  @Inject
  GraceGraph(LocalGraph node, RegistryBean registry, PeerGraph peers) {
    this.node = node;
    this.chain = registry.chain;
    KmsConfig config = node.config;
    RecentCallers callers = registry.apps.recent();
    this.reads =
        new ChainReads(
            new ChainReads.Parts(chain::registryDigest, callers, node.ticks::tickNow),
            config.tick().lease(),
            node.ticker);
    this.exchange =
        new CallerExchange(
            new CallerExchange.Parts(
                callers, node.gate, node.members, peers.health, peers.transport),
            config,
            node.scheduler,
            node.ticker);
    callers.onArrival(exchange::callerArrived);
    OutagePoll poll = new OutagePoll(peers.transport, node.requestTime(), node.world.random());
    ChainGrace period =
        new ChainGrace(
            new ChainGrace.Parts(node.gate, reads, poll, callers, this::readAgain),
            config,
            node.scheduler,
            node.ticker);
    this.readiness =
        new OutageReadiness(
            new OutageReadiness.Parts(
                period, reads, chain, callers, exchange, node.members, peers.health),
            config,
            node.scheduler);
    ClockSkewMonitor monitor =
        new ClockSkewMonitor(
            node.clock,
            node.ticker,
            config.store().maxClockSkew(),
            config.chain().confirmations(),
            peers.clocks::offsets,
            peers.clocks::provenOffsets);
    this.clocks = new ClockWitnesses(monitor, node.gate, poll, node.scheduler);
    node.metrics.watch(monitor);
  }

  /** Returns for how long after its expiry an app's permission may still be needed. */
  static Duration retention(KmsConfig config) {
    Duration grace = config.chain().grace();
    return grace.isZero() ? grace : grace.plus(config.tick().lease());
  }

  /** Returns the handlers of the requests {@code outage} and {@code callers}. */
  Map<String, SyncHandler> handlers() {
    return Map.of(
        OutageReport.TYPE,
        request -> reads.report().answering(request.inner()),
        CallerList.TYPE,
        request -> exchange.answer(request.inner()));
  }

  /** Returns this node's report on the chain. */
  OutageReport report() {
    return reads.report();
  }

  private void readAgain() {
    chain.endBackOff();
    node.ticks.tickNow();
  }
}
