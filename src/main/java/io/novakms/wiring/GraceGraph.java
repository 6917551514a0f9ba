package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.message.CallerList;
import io.novakms.message.OutageReport;
import io.novakms.model.Scheduler;
import io.novakms.node.CallerExchange;
import io.novakms.node.ChainGrace;
import io.novakms.node.ChainReads;
import io.novakms.node.ClockSkewMonitor;
import io.novakms.node.ClockWitnesses;
import io.novakms.node.Gate;
import io.novakms.node.NodeTick;
import io.novakms.node.OutagePoll;
import io.novakms.node.OutageReadiness;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerTransport;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.RecentCallers;
import io.novakms.registry.Web3Chain;
import io.novakms.sync.SyncHandler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The parts of a node that carry it through an outage of the chain. */
final class GraceGraph {
  final ChainGrace period;
  final OutageReadiness readiness;

  private final Parts node;
  private final Scheduler scheduler;
  private final ChainReads reads;
  private final OutagePoll poll;
  private final CallerExchange exchange;

  /** The parts of the node that the grace period builds on; {@code tickNow} starts a tick. */
  record Parts(
      Gate gate,
      Web3Chain chain,
      AppAuthorizer apps,
      PeerCache peers,
      PeerTransport transport,
      PeerHealthMonitor health,
      Runnable tickNow) {}

  GraceGraph(KmsConfig config, World world, Parts node) {
    this.node = node;
    this.scheduler = world.scheduler();
    RecentCallers callers = node.apps().recent();
    this.reads =
        new ChainReads(
            new ChainReads.Parts(node.chain()::registryDigest, callers, node.tickNow()),
            config.tick().lease(),
            world.ticker());
    this.exchange =
        new CallerExchange(
            new CallerExchange.Parts(
                callers, node.gate(), node.peers(), node.health(), node.transport()),
            config,
            scheduler,
            world.ticker());
    callers.onArrival(exchange::callerArrived);
    this.poll = new OutagePoll(node.transport(), config.peers().requestTimeout(), world.random());
    this.period =
        new ChainGrace(
            new ChainGrace.Parts(node.gate(), reads, poll, callers, this::readAgain),
            config,
            scheduler,
            world.ticker());
    this.readiness =
        new OutageReadiness(
            new OutageReadiness.Parts(
                reads, node.chain(), callers, exchange, node.peers(), node.health()),
            config,
            scheduler);
  }

  /** Returns for how long after its expiry an app's permission may still be needed. */
  static Duration retention(KmsConfig config) {
    Duration grace = config.chain().grace();
    return grace.isZero() ? grace : grace.plus(config.tick().lease());
  }

  /** Returns {@code others} and the handlers of the requests {@code outage} and {@code callers}. */
  Map<String, SyncHandler> handlersBeside(Map<String, SyncHandler> others) {
    Map<String, SyncHandler> all = new HashMap<>(others);
    all.put(OutageReport.TYPE, request -> reads.report().answering(request.inner()));
    all.put(CallerList.TYPE, request -> exchange.answer(request.inner()));
    return all;
  }

  /** Returns this node's report on the chain. */
  OutageReport report() {
    return reads.report();
  }

  /** Returns the clock check of a tick. */
  NodeTick.ClockCheck clockCheck(ClockSkewMonitor monitor) {
    return new ClockWitnesses(monitor, node.gate(), poll, scheduler);
  }

  private void readAgain() {
    node.chain().endBackOff();
    node.tickNow().run();
  }
}
