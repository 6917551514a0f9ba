package io.novakms.sync.membership;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.MembershipJson;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Memberships;
import io.novakms.quorum.Roster;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Feeds {@link Memberships} from this node's readings of the registry and from those of its peers,
 * and notices when the node's provider has fallen behind. Safe for use by many threads.
 */
public final class KnownMemberships {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  /** A block from the far future would outrank every true reading until its time came. */
  private static final Duration MAX_AHEAD = Duration.ofMinutes(10);

  private final Memberships memberships;
  private final Node node;

  private final Duration patience;

  private volatile Digested digested = Digested.of(MembershipLog.EMPTY);
  private volatile Optional<Roster> own = Optional.empty();

  // Guarded by the lock of this object.
  private Optional<Lag> lag = Optional.empty();

  /**
   * The parts of the node that this class uses.
   *
   * @param peers the latest reading of the registry
   * @param tickSoon starts a tick, and returns at once
   */
  public record Node(
      Supplier<Wallet> self,
      Supplier<PeerSet> peers,
      Function<Peer, PeerKind> kinds,
      Runnable tickSoon,
      Clock clock,
      Ticker ticker) {}

  /** A log with its digest. */
  record Digested(MembershipLog log, String digest) {
    static Digested of(MembershipLog log) {
      return new Digested(log, MembershipJson.digest(log));
    }
  }

  /** A block that the provider has yet to reach, and since when on the ticker. */
  private record Lag(ChainPosition target, long sinceNanos) {}

  /**
   * Creates the knowledge of a node that has read nothing yet.
   *
   * @param patience how long the provider may lag behind a membership change
   */
  public KnownMemberships(Memberships memberships, Node node, Duration patience) {
    this.memberships = memberships;
    this.node = node;

    this.patience = patience;
    memberships.coordinateWhile(
        () ->
            node.peers().get().peers().stream()
                .map(node.kinds())
                .noneMatch(PeerKind.NATIVE::equals));
  }

  /**
   * Records a tick's reading of the registry.
   *
   * @return why the node must close; empty unless it has been behind for too long
   */
  public synchronized Optional<NotReady> read(PeerSet peers) {
    Set<Wallet> members = peers.wallets();
    members.add(node.self().get());
    Roster read = new Roster(members, ChainPosition.of(peers.block().orElseThrow()));
    own = Optional.of(read);

    MembershipLog log = memberships.merge(MembershipLog.EMPTY.with(read));
    if (!log.isSettled() && !memberships.isCoordinated()) {
      memberships.merge(log.retiredBefore(read.seenAt()));
    }
    return overdue(read);
  }

  /** Merges the log of this node's previous process, so that a restart settles no change. */
  public void restore(MembershipLog noted) {
    try {
      learn(noted);
    } catch (IllegalArgumentException e) {
      LOG.log(Level.WARNING, "the noted membership is ignored, because its block is in the future");
    }
  }

  /** Returns whether a peer has read a later membership than this node's provider shows. */
  boolean isBehind() {
    return unread().isPresent();
  }

  /**
   * Merges the log of a peer.
   *
   * @throws IllegalArgumentException if it names a block that can't exist yet
   */
  void learn(MembershipLog theirs) {
    long readAt = node.peers().get().block().map(at -> at.timestamp().getEpochSecond()).orElse(0L);
    long latest = Math.max(node.clock().instant().getEpochSecond(), readAt) + MAX_AHEAD.toSeconds();
    if (theirs.newest().filter(roster -> roster.seenAt().seconds() > latest).isPresent()) {
      throw new IllegalArgumentException("a membership must not be read at a future block");
    }
    boolean wasBehind = isBehind();
    memberships.merge(theirs);
    if (!wasBehind && isBehind()) {
      node.tickSoon().run();
    }
  }

  Digested digested() {
    MembershipLog log = memberships.log();
    Digested cached = digested;
    if (cached.log() != log) {
      cached = Digested.of(log);
      digested = cached;
    }
    return cached;
  }

  /** Returns the newest membership if this node's own reading is an earlier, different one. */
  private Optional<Roster> unread() {
    Optional<Roster> newest = memberships.log().newest();
    return own.flatMap(
        read ->
            newest.filter(
                other -> !other.hasSameMembers(read) && read.seenAt().isBefore(other.seenAt())));
  }

  private Optional<NotReady> overdue(Roster read) {
    long now = node.ticker().nanos();
    Optional<Roster> unread = unread();
    Optional<Lag> before = lag.filter(known -> read.seenAt().isBefore(known.target()));
    lag = unread.map(newest -> before.orElse(new Lag(newest.seenAt(), now)));
    if (lag.isEmpty()) {
      return Optional.empty();
    }
    String detail =
        String.format(
            Locale.ROOT,
            "another member has read a different membership at block %d, and this node's provider"
                + " shows block %d; check NODE_URL",
            unread.orElseThrow().seenAt().block(),
            read.seenAt().block());
    if (before.isEmpty()) {
      LOG.log(Level.INFO, "this node is behind the registry: {0}", detail);
    }
    return lag.filter(known -> now - known.sinceNanos() >= patience.toNanos())
        .map(known -> new NotReady(Reason.REGISTRY_BEHIND, detail));
  }
}
