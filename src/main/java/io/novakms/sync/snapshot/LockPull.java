package io.novakms.sync.snapshot;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.LockPage;
import io.novakms.message.LockPage.Copy;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.model.AwaitableQueue;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.trust.Trust;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import tools.jackson.databind.JsonNode;

/**
 * Keeps the gate closed after each {@link SnapshotPull} until the node has the locks of a majority
 * (docs/design/keys.md). Without a majority it waits only for members that are starting, and for at
 * most {@link #MAX_WAIT}. Safe for use by many threads.
 */
public final class LockPull {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);
  private static final Duration ATTEMPT_TIME = Duration.ofSeconds(6);

  /** How many attempts in a row a starting member may miss, as in a pause of its JVM. */
  private static final int MAX_MISSES = 2;

  private final SyncContext context;
  private final RecordIntake intake;
  private final SnapshotPull snapshot;
  private final Runnable tickSoon;
  private volatile Optional<Round> latest = Optional.empty();

  /** The progress since the snapshot of one {@linkplain SnapshotPull#round round}. */
  private final class Round {
    final long number = snapshot.round();
    final long end = context.ticker().nanos() + MAX_WAIT.toNanos();
    final Set<Wallet> counted = ConcurrentHashMap.newKeySet();
    final Set<Wallet> callers = ConcurrentHashMap.newKeySet();
    final Map<Wallet, Cursor> cursors = new ConcurrentHashMap<>();
    final Map<Wallet, Integer> misses = new ConcurrentHashMap<>();
    volatile boolean isOver;
  }

  /** Where a member's next page begins, and the state of its copy at the first page. */
  private record Cursor(String after, Copy copy) {}

  /** A member's page; empty if it gave none. */
  private record Reply(Peer peer, Optional<JsonNode> page) {}

  /** Creates a pull that calls {@code tickSoon} once an awaited member can give its locks. */
  public LockPull(
      SyncContext context, RecordIntake intake, SnapshotPull snapshot, Runnable tickSoon) {
    this.context = context;
    this.intake = intake;
    this.snapshot = snapshot;
    this.tickSoon = tickSoon;
  }

  /**
   * Asks the members, in bounded time. The snapshot must be complete.
   *
   * @return what is missing; empty if this node may open
   */
  public Optional<NotReady> missing(VerifiedSecret secret, PeerSet peers) {
    if (latest.filter(known -> known.number == snapshot.round()).isEmpty()) {
      Round next = new Round();
      // No lock is older than the process that created the master secret.
      next.isOver = latest.isEmpty() && context.catchUp().isFirst();
      latest = Optional.of(next);
    }
    Round round = latest.orElseThrow();
    Optional<NotReady> missing =
        round.isOver ? Optional.empty() : new Attempt(round, secret, peers).run();
    round.isOver = missing.isEmpty();
    return missing;
  }

  /**
   * Returns whether this node's own locks count towards a majority. Those of a node that was behind
   * are at first only a copy of its source's, which must not count twice.
   */
  boolean isWhole(SecretHash secret) {
    Trust own = context.catchUp().trust();
    boolean isOver =
        latest.filter(round -> round.isOver && round.number == snapshot.round()).isPresent();
    return snapshot.isComplete(secret)
        && (isOver || !snapshot.wasBehind())
        && own.debt().isEmpty()
        && !own.hasUnreadJournal();
  }

  /** Notes that {@code member} asks for locks, which shows that it has read its journal. */
  void askedBy(Wallet member) {
    if (latest.filter(round -> !round.isOver && round.callers.add(member)).isPresent()) {
      tickSoon.run();
    }
  }

  /** The requests of one tick. */
  private final class Attempt {
    private final Round round;
    private final VerifiedSecret secret;
    private final PeerSet peers;
    private final AwaitableQueue<Reply> replies = new AwaitableQueue<>(context.scheduler());
    private final Set<Wallet> awaited = new ConcurrentSkipListSet<>();
    private final Set<Wallet> serving = ConcurrentHashMap.newKeySet();
    private final Set<Wallet> heard = ConcurrentHashMap.newKeySet();
    private final Set<Wallet> owing = ConcurrentHashMap.newKeySet();

    Attempt(Round round, VerifiedSecret secret, PeerSet peers) {
      this.round = round;
      this.secret = secret;
      this.peers = peers;
    }

    Optional<NotReady> run() {
      snapshot.source().ifPresent(round.counted::add);
      if (!hasMajority()) {
        askAll();
      }
      if (hasMajority() || context.settings().openWithoutSnapshot()) {
        return Optional.empty();
      }
      boolean isLate = context.ticker().nanos() - round.end >= 0;
      // A member that serves has ended its own wait, so the locks of one of them are needed.
      if (!serving.isEmpty() && Collections.disjoint(serving, round.counted)) {
        // Release 2.0.0 gives its locks only with its snapshot.
        if (!isLate && snapshot.repeatIfSkipped()) {
          tickSoon.run();
          return Optional.of(SnapshotSources.awaiting("another member has begun to serve"));
        }
        serving.stream().filter(owing::contains).forEach(awaited::add);
      }
      awaitBrieflySilent();
      if (awaited.isEmpty()) {
        return Optional.empty();
      }
      if (isLate) {
        LOG.log(
            Level.WARNING,
            "opens without the locks of {0}, which have not finished starting in {1} minutes",
            awaited,
            MAX_WAIT.toMinutes());
        return Optional.empty();
      }
      return Optional.of(
          new NotReady(
              Reason.AWAITING_LOCKS,
              ("this node may lack a lock on a key, and waits at most " + MAX_WAIT.toMinutes())
                  + (" minutes for the members that are still starting: " + awaited)));
    }

    private void awaitBrieflySilent() {
      round.misses.keySet().removeAll(heard);
      round.misses.replaceAll((_, count) -> count + 1);
      round.misses.values().removeIf(count -> count > MAX_MISSES);
      awaited.forEach(member -> round.misses.put(member, 0));
      awaited.addAll(round.misses.keySet());
    }

    private boolean hasMajority() {
      Set<Wallet> others = peers.wallets();
      peers.peers().stream().filter(this::isNative).map(Peer::wallet).forEach(others::remove);
      long count = others.stream().filter(round.counted::contains).count();
      return count + (isWhole(secret.hash()) ? 1 : 0) >= new Majority(others.size() + 1).size();
    }

    private boolean isNative(Peer peer) {
      return context.transport().kind(peer) == PeerKind.NATIVE;
    }

    private void askAll() {
      long end = context.ticker().nanos() + ATTEMPT_TIME.toNanos();
      List<Peer> asked =
          peers.peers().stream().filter(peer -> !snapshot.foundSilent(peer.wallet())).toList();
      for (Peer peer : asked) {
        context.transport().status(peer).whenComplete((status, _) -> ask(peer, status));
      }
      try {
        int open = asked.size();
        while (open > 0 && !hasMajority()) {
          Duration left = Duration.ofNanos(end - context.ticker().nanos());
          Optional<Reply> reply = left.isPositive() ? replies.poll(left) : Optional.empty();
          if (reply.isEmpty()) {
            return;
          }
          open -= take(reply.get()) ? 0 : 1;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        asked.forEach(peer -> awaited.add(peer.wallet()));
      }
    }

    /** Follows a member's status, which is null if it gave none. */
    private void ask(Peer peer, PeerStatus status) {
      if (status != null && !isNative(peer)) {
        heard.add(peer.wallet());
        if (status.servesPeers()) {
          serving.add(peer.wallet());
        }
        boolean givesPages = context.transport().protocol(peer) >= LockPage.SINCE_PROTOCOL;
        boolean isCounted = round.counted.contains(peer.wallet());
        if (!isCounted && isStarting(status, givesPages)) {
          awaited.add(peer.wallet());
        }
        if (!isCounted && givesPages) {
          owing.add(peer.wallet());
          request(peer);
          return;
        }
      }
      replies.add(new Reply(peer, Optional.empty()));
    }

    /** A member of release 2.0.0 that awaits a snapshot may be waiting for this node to serve. */
    private static boolean isStarting(PeerStatus status, boolean givesPages) {
      Optional<Reason> step =
          status.details().reason().flatMap(Reason::of).filter(Reason::isStartStep);
      return step.isPresent() && (givesPages || step.get() != Reason.AWAITING_SNAPSHOT);
    }

    private void request(Peer peer) {
      Optional<String> after =
          Optional.ofNullable(round.cursors.get(peer.wallet())).map(Cursor::after);
      context
          .ask(peer, LockPage.request(after), secret)
          .whenComplete((page, _) -> replies.add(new Reply(peer, Optional.ofNullable(page))));
    }

    /** Merges a page, and returns whether the next one has been requested. */
    private boolean take(Reply reply) {
      Wallet member = reply.peer().wallet();
      Optional<LockPage> merged = reply.page().flatMap(json -> merge(member, json));
      if (merged.isEmpty()) {
        return false;
      }
      LockPage page = merged.get();
      Copy first =
          Optional.ofNullable(round.cursors.remove(member)).map(Cursor::copy).orElse(page.copy());
      if (page.next().isPresent()) {
        awaited.add(member);
        round.cursors.put(member, new Cursor(page.next().get(), first));
        request(reply.peer());
        return true;
      }
      owing.remove(member);
      if (page.copy() == Copy.LOADING) {
        awaited.add(member);
      } else {
        awaited.remove(member);
      }
      if (first == Copy.WHOLE && page.copy() == Copy.WHOLE) {
        round.counted.add(member);
      }
      return false;
    }

    private Optional<LockPage> merge(Wallet member, JsonNode json) {
      try {
        LockPage page = LockPage.of(json);
        boolean isMerged =
            page.data().json().isEmpty()
                || intake.take(secret, page.data(), member).rejected() == 0;
        return isMerged ? Optional.of(page) : Optional.empty();
      } catch (NotAcknowledgedException | KmsException e) {
        LOG.log(Level.DEBUG, "the locks of {0} were not merged: {1}", member, e.getMessage());
        return Optional.empty();
      }
    }
  }
}
