package io.novakms.node;

import io.novakms.config.KmsConfig;
import io.novakms.model.Scheduler;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.registry.Member;
import io.novakms.registry.RecentCallers;
import io.novakms.registry.Web3Chain;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;

/** Keeps up to date what a node needs in an outage of the chain. Thread-safe. */
public final class OutageReadiness implements OutageSteps {
  private final Parts node;
  private final BackgroundRead chainId;
  private final BackgroundRead renewal;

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
    this.chainId = new BackgroundRead("the chain's id", node.chain()::chainId, scheduler);
    Duration horizon = config.tick().lease().plus(config.tick().interval());
    this.renewal =
        new BackgroundRead(
            "the apps' permissions",
            () -> node.callers().renewExpiringWithin(horizon, node.peers().current().phase()),
            scheduler);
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
      chainId.start();
    }
    renewal.start();
  }

  @Override
  public void exchangeCallers(VerifiedSecret secret, PeerSet members) {
    node.exchange().exchange(secret, members);
  }
}
