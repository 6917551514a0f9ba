package io.novakms.node;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.node.GateState.Serving;
import io.novakms.node.OutageTally.Reading;
import io.novakms.node.OutageVotes.Verdict;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.registry.RecentCallers;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the gate open in the grace period ({@code KMS_CHAIN_GRACE_SECONDS}) while the members
 * confirm that none of them reads the chain. It runs on a timer of its own, because a tick that
 * waits for a silent provider can outlast the lease. Thread-safe.
 */
public final class ChainGrace {
  private static final System.Logger LOG = LogContext.logger("io.novakms.gate");

  /** Members are first asked after this part of the lease, which a slow reading does not reach. */
  private static final double FIRST_POLL = 0.6;

  private final Parts node;
  private final Duration lease;
  private final Duration grace;
  private final Scheduler scheduler;
  private final Ticker ticker;

  // Guarded by the lock of this object, which is never held while another part is called.
  private PeerSet members = PeerSet.NONE;
  private Outage outage;
  private boolean isWatching;

  /**
   * The parts of the node that the grace period builds on.
   *
   * @param readAgain ends the providers' back-off and starts a tick; returns at once
   */
  public record Parts(
      Gate gate, ChainReads reads, OutagePoll poll, RecentCallers callers, Runnable readAgain) {}

  /** The time since one good reading, which left the gate as {@code basis}. */
  private static final class Outage {
    private final Serving basis;
    private final OutageVotes votes;
    private boolean wasConfirmed;

    Outage(Serving basis, OutageVotes votes) {
      this.basis = basis;
      this.votes = votes;
    }
  }

  /** Creates the grace period of a node. It does nothing if the setting is 0. */
  public ChainGrace(Parts node, KmsConfig config, Scheduler scheduler, Ticker ticker) {
    this.node = node;
    this.lease = config.tick().lease();
    this.grace = config.chain().grace();
    this.scheduler = scheduler;
    this.ticker = ticker;
  }

  /** Records that a tick begins. */
  public void tickBegins() {
    node.reads().attempted();
    synchronized (this) {
      if (grace.isZero() || isWatching) {
        return;
      }
      isWatching = true;
    }
    scheduler.after(OutageVotes.step(lease), this::watch);
  }

  /** Records that the running tick has read {@code read} from the chain. */
  public void chainRead(PeerSet read) {
    // The reading may forbid serving. Only a tick that accepts it is a basis for grace again.
    node.gate().forgetBasis();
    node.reads().succeeded();
    synchronized (this) {
      members = read;
      outage = null;
    }
  }

  private void watch() {
    Optional<Serving> basis = node.gate().basis().filter(last -> graceEnd(last) - now() > 0);
    synchronized (this) {
      isWatching = basis.isPresent() && node.reads().isUnread();
      if (!isWatching) {
        return;
      }
    }
    scheduler.after(OutageVotes.step(lease), this::watch);
    if (node.reads().areFailing()
        && now() - lastReading(basis.get()) >= FIRST_POLL * lease.toNanos()) {
      poll(basis.get());
    }
  }

  private void poll(Serving basis) {
    Outage current;
    List<Peer> due;
    synchronized (this) {
      if (outage == null || !outage.basis.equals(basis)) {
        int size = members.wallets().size() + 1;
        outage = new Outage(basis, new OutageVotes(size, lastReading(basis), lease));
      }
      current = outage;
      due =
          members.peers().stream().filter(p -> current.votes.takeTurn(p.wallet(), now())).toList();
    }
    for (Peer peer : due) {
      node.poll().ask(peer, basis.secret()).thenAccept(vote -> count(current, peer, vote));
    }
    decide(current);
  }

  private void count(Outage current, Peer peer, OutageVote vote) {
    Reading renewal = new Reading(node.callers().renewedAt(), node.reads().findings());
    synchronized (this) {
      current.votes.count(peer.wallet(), vote, renewal, now());
    }
    decide(current);
  }

  private void decide(Outage current) {
    Verdict reading;
    Verdict renewal;
    Optional<Wallet> reader;
    synchronized (this) {
      reading = current.votes.onReading(now());
      renewal = current.votes.onRenewal(now());
      reader = current.votes.objector(now()).filter(member -> current.wasConfirmed);
      current.wasConfirmed =
          reading.confirmedUntil().isPresent() || current.wasConfirmed && reader.isEmpty();
    }
    renewal.confirmedUntil().ifPresent(this::honorRenewal);
    renewal.overruledAt().ifPresent(node.callers()::honorAtMostUntil);
    reading
        .confirmedUntil()
        .ifPresent(end -> node.gate().extend(current.basis, end, graceEnd(current.basis)));
    reading.overruledAt().ifPresent(node.gate()::shortenGrace);
    if (reader.isPresent()) {
      LOG.log(
          Level.INFO,
          "member {0} has read the chain again; this node closes within a lease unless it does too, or that member''s reads fail again and found no change",
          reader.get());
      node.readAgain().run();
    }
  }

  /** No permission outlives its reading by more than the grace period, however often ticks read. */
  private void honorRenewal(long confirmedUntil) {
    long end = node.callers().renewedAt() + grace.toNanos();
    node.callers().honorUntil(confirmedUntil - end < 0 ? confirmedUntil : end);
  }

  private long lastReading(Serving basis) {
    return basis.leaseEnd() - lease.toNanos();
  }

  private long graceEnd(Serving basis) {
    return lastReading(basis) + grace.toNanos();
  }

  private long now() {
    return ticker.nanos();
  }
}
