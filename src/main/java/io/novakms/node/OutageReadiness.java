package io.novakms.node;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.Member;
import io.novakms.registry.Web3Chain;
import io.novakms.registry.rpc.ChainException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps up to date what a node needs in an outage of the chain. Thread-safe. */
public final class OutageReadiness {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  private final Parts node;
  private final KmsConfig config;
  private final Scheduler scheduler;
  private final AtomicBoolean isRenewing = new AtomicBoolean();

  /** The parts of the node whose knowledge is kept up to date. */
  public record Parts(
      ChainReads reads,
      Web3Chain chain,
      AppAuthorizer apps,
      PeerCache peers,
      PeerHealthMonitor health) {}

  /** Creates the readiness of one node. */
  public OutageReadiness(Parts node, KmsConfig config, Scheduler scheduler) {
    this.node = node;
    this.config = config;
    this.scheduler = scheduler;
  }

  /**
   * Probes the last known peers if the chain can't be read. A failed tick would probe nobody,
   * although the peers' gates may be closing just now. Returns at once.
   */
  void probePeers() {
    PeerSet known = node.peers().current();
    if (node.reads().areFailing() && known.self().filter(Member::isEligible).isPresent()) {
      known.peers().forEach(node.health()::renew);
    }
  }

  /** Starts to read what requests will need if this tick is the last good one. Returns at once. */
  void renewPermissionsSoon() {
    if (!config.chain().grace().isZero() && isRenewing.compareAndSet(false, true)) {
      try {
        scheduler.execute(this::renewPermissions);
      } catch (RejectedExecutionException e) {
        isRenewing.set(false);
      }
    }
  }

  private void renewPermissions() {
    Duration horizon = config.tick().lease().plus(config.tick().interval());
    try {
      node.apps().renewExpiringWithin(horizon);
      node.chain().chainId();
    } catch (ChainException e) {
      LOG.log(Level.DEBUG, "permissions are renewed after the next tick: {0}", e.getMessage());
    } finally {
      isRenewing.set(false);
    }
  }
}
