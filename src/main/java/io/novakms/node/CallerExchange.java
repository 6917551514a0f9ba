package io.novakms.node;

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
import io.novakms.registry.BackgroundJob;
import io.novakms.registry.RecentCallers;
import io.novakms.secret.VerifiedSecret;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Exchanges the lists of recent callers with the other members, so that an app that sticks to one
 * node can fail over in an outage of the chain. The first new caller after a quiet tick is
 * announced and read at once. Further ones wait for the ticks, so that they share a reading.
 * Thread-safe.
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
  private final BackgroundJob named;
  private final AtomicBoolean mayAnnounce = new AtomicBoolean(true);
  private final AtomicBoolean mayRead = new AtomicBoolean(true);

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
    this.named = new BackgroundJob("reading the members' callers", scheduler);
  }

  /** Answers a member's list with this node's. */
  public ObjectNode answer(JsonNode request) {
    return ownPage(learn(request).page()).response();
  }

  /** Announces that an instance has called which this node did not know. Returns at once. */
  public void callerArrived() {
    if (!hasGrace) {
      return;
    }
    synchronized (this) {
      arrivals++;
    }
    if (!mayAnnounce.getAndSet(false)) {
      return;
    }
    try {
      scheduler.execute(this::exchangeNow);
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "a new caller is announced at the next tick");
    }
  }

  /** Starts a tick's reading of the named callers, and the exchanges that are due. */
  public void exchange(VerifiedSecret secret, PeerSet members) {
    if (!hasGrace) {
      return;
    }
    synchronized (this) {
      links.keySet().retainAll(members.wallets());
    }
    mayAnnounce.set(true);
    boolean hasNamed = node.callers().hasNamed();
    mayRead.set(!hasNamed);
    if (hasNamed) {
      readNamed();
    }
    exchangeDue(secret, members);
  }

  private void readNamed() {
    named.start(() -> node.callers().readNamed(node.peers().current().phase()));
  }

  private void exchangeDue(VerifiedSecret secret, PeerSet members) {
    members.peers().stream().filter(this::isOurs).forEach(peer -> exchange(secret, peer));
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
    exchangeFrom(0, secret, peer)
        .whenComplete((none, failure) -> ended(link, told, failure == null));
  }

  private CompletableFuture<Void> exchangeFrom(int page, VerifiedSecret secret, Peer peer) {
    CallerList own = ownPage(page);
    return node.transport()
        .sync(peer, own.request(), Optional.of(secret.syncMac()), requestTime)
        .thenApply(this::learn)
        .thenCompose(
            theirs ->
                continues(own, theirs)
                    ? exchangeFrom(page + 1, secret, peer)
                    : CompletableFuture.completedFuture(null));
  }

  /** A member that knows no pages gets only the first, because it renews no more than that. */
  private static boolean continues(CallerList own, CallerList theirs) {
    return own.page() + 1 < CallerList.MAX_PAGES
        && theirs.hasMore().map(more -> more || own.hasMore().orElseThrow()).orElse(false);
  }

  private synchronized void ended(Link link, long told, boolean hasSucceeded) {
    link.isUnderWay = false;
    if (hasSucceeded) {
      link.toldArrivals = told;
      link.toldAt = ticker.nanos();
    }
  }

  private void exchangeNow() {
    node.gate()
        .lastVerifiedSecret()
        .ifPresent(secret -> exchangeDue(secret, node.peers().current()));
  }

  private boolean isOurs(Peer peer) {
    return node.health().answersAsOurs(peer.wallet());
  }

  private CallerList ownPage(int page) {
    return CallerList.page(node.callers().idleTimes(), page);
  }

  private CallerList learn(JsonNode message) {
    CallerList list = CallerList.of(message);
    if (hasGrace) {
      node.callers().learn(list.idleTimes());
      if (node.callers().hasNamed() && mayRead.getAndSet(false)) {
        readNamed();
      }
    }
    return list;
  }
}
