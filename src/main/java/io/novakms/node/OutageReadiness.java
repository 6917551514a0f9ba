package io.novakms.node;

import io.novakms.config.KmsConfig;
import io.novakms.model.Scheduler;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.registry.BackgroundJob;
import io.novakms.registry.Member;
import io.novakms.registry.RecentCallers;
import io.novakms.registry.Web3Chain;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;

/** Keeps up to date what a node needs in an outage of the chain. Thread-safe. */
public final class OutageReadiness implements OutageSteps {
  private final Parts node;
  private final BackgroundJob chainId;
  private final BackgroundJob renewal;
  private final Duration horizon;

  /** The parts of the node whose knowledge is kept up to date. */
  public record Parts(
      ChainGrace period,
      ChainReads reads,
      Web3Chain chain,
      RecentCallers callers,
      CallerExchange exchange,
      PeerCache peers,
      PeerHealthMonitor health) {}

  /** Creates the readiness of one node. */
  public OutageReadiness(Parts node, KmsConfig config, Scheduler scheduler) {
    this.node = node;
    this.chainId = new BackgroundJob("reading the chain's id", scheduler);
    this.horizon = config.tick().lease().plus(config.tick().interval());
    this.renewal = new BackgroundJob("renewing the apps' permissions", scheduler);
  }

  /**
   * Probes the last known peers if the chain can't be read. A failed tick would probe nobody,
   * although the peers' gates may be closing just now. Returns at once.
   */
  @Override
  public void watch() {
    PeerSet known = node.peers().current();
    if (node.reads().areFailing() && known.self().filter(Member::isEligible).isPresent()) {
      known.peers().forEach(node.health()::renew);
    }
    node.period().tickBegins();
  }

  @Override
  public void end(PeerSet members) {
    node.period().chainRead(members);
  }

  /**
   * Starts to read the chain's id unless it is known, and what requests will need if this tick is
   * the last good one. Returns at once.
   */
  @Override
  public void prepare() {
    if (!node.chain().knowsChainId()) {
      chainId.start(node.chain()::chainId);
    }
    renewal.start(
        () -> node.callers().renewExpiringWithin(horizon, node.peers().current().phase()));
  }

  @Override
  public void exchangeCallers(VerifiedSecret secret, PeerSet members) {
    node.exchange().exchange(secret, members);
  }
}
