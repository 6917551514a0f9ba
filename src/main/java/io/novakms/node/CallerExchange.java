package io.novakms.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.message.CallerList;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Probe;
import io.novakms.registry.RecentCallers;
import io.novakms.secret.VerifiedSecret;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;

/**
 * Exchanges the lists of recent callers with the other members, so that an app that sticks to one
 * node can fail over in an outage of the chain. A new caller is announced at once. Thread-safe.
 */
public final class CallerExchange {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  /** The lists are exchanged this often without a new caller, to update the times of last calls. */
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final Parts node;
  private final boolean hasGrace;
  private final Duration requestTime;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final BackgroundRead named;

  // Guarded by the lock of this object.
  private final Map<Wallet, Link> links = new HashMap<>();
  private long arrivals;

  /** The parts of the node that the exchange builds on. */
  public record Parts(
      RecentCallers callers,
      Gate gate,
      PeerCache peers,
      PeerHealthMonitor health,
      PeerTransport transport) {}

  /** What one member has been told. */
  private static final class Link {
    private boolean isUnderWay;
    private long toldArrivals = -1;
    private long toldAt;
  }

  /** Creates the exchange of a node. Without a grace period, the node only responds. */
  public CallerExchange(Parts node, KmsConfig config, Scheduler scheduler, Ticker ticker) {
    this.node = node;
    this.hasGrace = !config.chain().grace().isZero();
    this.requestTime = config.peers().requestTimeout();
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.named = new BackgroundRead("the members' callers", node.callers()::readNamed, scheduler);
  }

  /** Answers a member's list with this node's. */
  public ObjectNode answer(JsonNode request) {
    learn(request);
    return ownList().response();
  }

  /** Announces that an instance has called which this node did not know. Returns at once. */
  public void callerArrived() {
    if (!hasGrace) {
      return;
    }
    synchronized (this) {
      arrivals++;
    }
    try {
      scheduler.execute(this::exchangeNow);
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "a new caller is announced at the next tick");
    }
  }

  /** Starts an exchange with each member for which one is due. Returns at once. */
  void exchange(VerifiedSecret secret, PeerSet members) {
    if (!hasGrace) {
      return;
    }
    synchronized (this) {
      links.keySet().retainAll(members.wallets());
    }
    readNamed();
    members.peers().stream().filter(this::hasExtension).forEach(peer -> exchange(secret, peer));
  }

  private void exchange(VerifiedSecret secret, Peer peer) {
    Link link;
    long told;
    synchronized (this) {
      link = links.computeIfAbsent(peer.wallet(), wallet -> new Link());
      told = arrivals;
      boolean isRecent = ticker.nanos() - link.toldAt < INTERVAL.toNanos();
      if (link.isUnderWay || link.toldArrivals == told && isRecent) {
        return;
      }
      link.isUnderWay = true;
    }
    node.transport()
        .sync(peer, ownList().request(), Optional.of(secret.syncMac()), requestTime)
        .thenAccept(this::learn)
        .whenComplete((none, failure) -> ended(link, told, failure == null));
  }

  private void ended(Link link, long told, boolean hasSucceeded) {
    synchronized (this) {
      link.isUnderWay = false;
      if (!hasSucceeded) {
        return;
      }
      link.toldArrivals = told;
      link.toldAt = ticker.nanos();
      if (told == arrivals) {
        return;
      }
    }
    exchangeNow();
  }

  private void exchangeNow() {
    node.gate().lastVerifiedSecret().ifPresent(secret -> exchange(secret, node.peers().current()));
  }

  private boolean hasExtension(Peer peer) {
    return node.health()
        .confirmed(peer.wallet())
        .flatMap(Probe::status)
        .filter(status -> status.protocol().contains(CallerList.EXTENSION))
        .isPresent();
  }

  private CallerList ownList() {
    return new CallerList(node.callers().idleTimes());
  }

  private void learn(JsonNode message) {
    CallerList list = CallerList.of(message);
    if (hasGrace) {
      node.callers().learn(list.idleTimes());
      readNamed();
    }
  }

  private void readNamed() {
    if (node.callers().hasNamed()) {
      named.start();
    }
  }
}
