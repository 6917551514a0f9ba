package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.message.OutageReport;
import io.novakms.model.Scheduler;
import io.novakms.node.ChainGrace;
import io.novakms.node.ChainReads;
import io.novakms.node.ClockSkewMonitor;
import io.novakms.node.ClockWitnesses;
import io.novakms.node.Gate;
import io.novakms.node.Heartbeat;
import io.novakms.node.NodeTick;
import io.novakms.node.OutagePoll;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerTransport;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.Member;
import io.novakms.registry.Web3Chain;
import io.novakms.registry.rpc.ChainException;
import io.novakms.sync.SyncHandler;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** The parts of a node that carry it through an outage of the chain. */
final class GraceGraph {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  private final Parts node;
  private final KmsConfig config;
  private final Scheduler scheduler;
  private final ChainReads reads;
  private final OutagePoll poll;
  private final ChainGrace grace;
  private final AtomicBoolean isPreparing = new AtomicBoolean();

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
    this.config = config;
    this.scheduler = world.scheduler();
    this.reads = new ChainReads(config.tick().lease(), world.ticker(), node.tickNow());
    this.poll = new OutagePoll(node.transport(), config.peers().requestTimeout(), world.random());
    this.grace =
        new ChainGrace(
            new ChainGrace.Parts(node.gate(), reads, poll, this::readAgain),
            config,
            scheduler,
            world.ticker());
  }

  /** Returns for how long after its expiry an app's permission may still be needed. */
  static Duration retention(KmsConfig config) {
    Duration grace = config.chain().grace();
    return grace.isZero() ? grace : grace.plus(config.tick().lease());
  }

  /** Returns {@code others} and the handler of the request {@code outage}. */
  Map<String, SyncHandler> handlersBeside(Map<String, SyncHandler> others) {
    Map<String, SyncHandler> all = new HashMap<>(others);
    all.put(OutageReport.TYPE, request -> reads.report().answering(request.inner()));
    return all;
  }

  /** Returns the clock check of a tick. */
  NodeTick.ClockCheck clockCheck(ClockSkewMonitor monitor) {
    return new ClockWitnesses(monitor, node.gate(), poll, scheduler);
  }

  /** Returns {@code tick}, observed by the grace period. */
  Heartbeat.Work around(Heartbeat.Work tick) {
    return (number, control) -> {
      PeerSet known = node.peers().current();
      if (reads.areFailing() && known.self().filter(Member::isEligible).isPresent()) {
        // A failed tick probes nobody, although the peers' gates may be closing just now.
        known.peers().forEach(node.health()::renew);
      }
      grace.tickBegins();
      return tick.run(number, control);
    };
  }

  /** Receives the members that a tick has read. Returns at once. */
  void discovered(PeerSet members) {
    grace.chainRead(members);
    node.health().refresh(members);
    if (!config.chain().grace().isZero() && isPreparing.compareAndSet(false, true)) {
      try {
        scheduler.execute(this::prepare);
      } catch (RejectedExecutionException e) {
        isPreparing.set(false);
      }
    }
  }

  /** Reads what requests will need if the next tick is the last good one. */
  private void prepare() {
    Duration horizon = config.tick().lease().plus(config.tick().interval());
    try {
      node.apps().renewExpiringWithin(horizon);
      node.chain().chainId();
    } catch (ChainException e) {
      LOG.log(Level.DEBUG, "permissions are renewed after the next tick: {0}", e.getMessage());
    } finally {
      isPreparing.set(false);
    }
  }

  private void readAgain() {
    node.chain().endBackOff();
    node.tickNow().run();
  }
}
