package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.message.CallerList;
import io.novakms.message.OutageReport;
import io.novakms.node.CallerExchange;
import io.novakms.node.ChainGrace;
import io.novakms.node.ChainReads;
import io.novakms.node.OutagePoll;
import io.novakms.node.OutageReadiness;
import io.novakms.node.OutageSteps;
import io.novakms.peer.PeerSet;
import io.novakms.registry.RecentCallers;
import io.novakms.registry.Web3Chain;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncHandler;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Map;

/** The parts of a node that carry it through an outage of the chain. */
@NodeScoped
final class GraceGraph implements OutageSteps {
  final ChainGrace period;
  final OutageReadiness readiness;

  private final LocalGraph node;
  private final Web3Chain chain;
  private final ChainReads reads;
  final OutagePoll poll;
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
    this.poll = new OutagePoll(peers.transport, node.requestTime(), node.world.random());
    this.period =
        new ChainGrace(
            new ChainGrace.Parts(node.gate, reads, poll, callers, this::readAgain),
            config,
            node.scheduler,
            node.ticker);
    this.readiness =
        new OutageReadiness(
            new OutageReadiness.Parts(reads, chain, callers, exchange, node.members, peers.health),
            config,
            node.scheduler);
  }

  @Override
  public void watch() {
    readiness.probePeers();
    period.tickBegins();
  }

  @Override
  public void end(PeerSet members) {
    period.chainRead(members);
  }

  @Override
  public void prepare() {
    readiness.learnChainIdSoon();
    readiness.renewPermissionsSoon();
  }

  @Override
  public void exchangeCallers(VerifiedSecret secret, PeerSet members) {
    readiness.exchangeCallers(secret, members);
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
