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
import io.novakms.node.OutageSteps;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.registry.BackgroundJob;
import io.novakms.registry.Member;
import io.novakms.registry.RecentCallers;
import io.novakms.registry.Web3Chain;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncHandler;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Map;

/**
 * The parts of a node that carry it through an outage of the chain, or a wrong time in its blocks.
 */
@NodeScoped
final class GraceGraph implements OutageSteps {
  final ChainReads reads;
  final NodeTick.ClockCheck clocks;

  private final LocalGraph node;
  private final Web3Chain chain;
  private final RecentCallers callers;
  private final PeerHealthMonitor health;
  private final ChainGrace period;
  private final CallerExchange exchange;
  private final BackgroundJob chainId;
  private final BackgroundJob renewal;

  @Inject
  GraceGraph(LocalGraph node, RegistryBean registry, PeerGraph peers) {
    this.node = node;
    this.chain = registry.chain;
    KmsConfig config = node.config;
    this.callers = registry.apps.recent();
    this.health = peers.health;
    this.reads =
        new ChainReads(
            new ChainReads.Parts(chain::registryDigest, callers, node.ticks::tickNow),
            config.tick().lease(),
            node.ticker);
    this.exchange =
        new CallerExchange(
            new CallerExchange.Parts(callers, node.gate, node.members, health, peers.transport),
            config,
            node.scheduler,
            node.ticker);
    callers.onArrival(exchange::callerArrived);
    OutagePoll poll = new OutagePoll(peers.transport, node.requestTime(), node.world.random());
    this.period =
        new ChainGrace(
            new ChainGrace.Parts(node.gate, reads, poll, callers, this::readAgain),
            config,
            node.scheduler,
            node.ticker);
    this.chainId = new BackgroundJob("reading the chain's id", node.scheduler);
    this.renewal = new BackgroundJob("renewing the apps' permissions", node.scheduler);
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

  /** A failed tick would probe nobody, although the peers' gates may be closing just now. */
  @Override
  public void watch() {
    PeerSet known = node.members.current();
    if (reads.areFailing() && known.self().filter(Member::isEligible).isPresent()) {
      known.peers().forEach(health::renew);
    }
    period.tickBegins();
  }

  @Override
  public void end(PeerSet members) {
    period.chainRead(members);
  }

  @Override
  public void prepare() {
    if (!chain.knowsChainId()) {
      chainId.start(chain::chainId);
    }
    Duration horizon = node.config.tick().lease().plus(node.config.tick().interval());
    renewal.start(() -> callers.renewExpiringWithin(horizon, node.members.current().phase()));
  }

  @Override
  public void exchangeCallers(VerifiedSecret secret, PeerSet members) {
    exchange.exchange(secret, members);
  }

  private void readAgain() {
    chain.endBackOff();
    node.ticks.tickNow();
  }
}
