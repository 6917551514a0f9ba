package io.novakms.sync.legacy;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.PushFailure;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.legacy.Coverage.Incomplete;
import io.novakms.sync.snapshot.SnapshotDownload;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Takes what legacy peers hold: they answer a write as soon as they have it themselves, can't be
 * asked for a key, and some never send again what was refused or lost. So everything that such a
 * peer has is taken
 *
 * <ul>
 *   <li>when it is first seen, after this node's gate has opened again, and after the peer could
 *       not be reached or was closed;
 *   <li>when the number of its values does not fit what is here;
 *   <li>before it is said that there is no value ({@link #cover}), but where the last time was a
 *       moment ago, and the number does not tell that something is missing;
 *   <li>and else once in {@code SYNC_INTERVAL_SECONDS}, or so seldom that it takes a small part of
 *       the time, but once in {@link #PERIOD}.
 * </ul>
 *
 * <p>One peer is pulled from at a time, since all that it has comes in one piece.
 *
 * <p>Records are checked and merged like all records of peers. Safe for use by many threads; no
 * method blocks.
 */
final class LegacyPull {
  /** The longest time between two pulls from one peer. */
  static final Duration PERIOD = Duration.ofHours(1);

  /** How long a question waits for a peer that says nothing at all. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int FAULTS = 500;

  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private final SyncContext context;
  private final RecordIntake intake;
  private final Function<Wallet, Optional<Probe>> lastProbe;
  private final LongSupplier openings;
  private final LongSupplier values;
  private final Function<Wallet, CompletableFuture<OptionalLong>> deliver;

  // All guarded by the lock of this object. It is not held while something is sent, or told.
  private final Map<Wallet, LegacyPeer> peers = new TreeMap<>();
  private final Map<Wallet, Attempt> attempts = new HashMap<>();
  private final Map<Wallet, CompletableFuture<Coverage>> asked = new TreeMap<>();
  private final Map<Wallet, Long> hanging = new HashMap<>();
  private final List<Runnable> unsent = new ArrayList<>();
  private long seenOpenings;

  /**
   * Pulls that have not begun.
   *
   * @param intake where records go
   * @param lastProbe the last probe of a peer
   * @param openings how often this node's gate has opened
   * @param values how many values this node has
   * @param deliver has a peer take what is pending for it, as {@link
   *     io.novakms.sync.push.DeltaPush#deliver} says: without that the number of its values tells
   *     nothing
   */
  LegacyPull(
      SyncContext context,
      RecordIntake intake,
      Function<Wallet, Optional<Probe>> lastProbe,
      LongSupplier openings,
      LongSupplier values,
      Function<Wallet, CompletableFuture<OptionalLong>> deliver) {
    this.context = context;
    this.intake = intake;
    this.lastProbe = lastProbe;
    this.openings = openings;
    this.values = values;
    this.deliver = deliver;
  }

  /** One pull from one peer, and who waits for it. */
  private final class Attempt {
    final LegacyPeer from;
    final Peer peer;

    final VerifiedSecret secret;

    final CompletableFuture<Coverage> result;
    final long begun = context.ticker().nanos();
    final long incarnation = context.catchUp().incarnation();
    final SnapshotDownload download;
    // Guarded by the lock of the pull.
    CompletableFuture<?> request;
    boolean isAnswered;
    long learned = begun;

    long values;
    OptionalLong refusals = OptionalLong.empty();

    Attempt(LegacyPeer from, VerifiedSecret secret, CompletableFuture<Coverage> result) {
      this.from = from;
      this.peer = from.peer();

      this.secret = secret;

      this.result = result;
      this.download = new SnapshotDownload(context, intake, peer, Optional.empty());
    }

    Wallet wallet() {
      return peer.wallet();
    }
  }

  /** Starts what is due; returns at once. For each tick. */
  void run(VerifiedSecret secret, PeerSet members) {
    locked(
        () -> {
          long now = context.ticker().nanos();
          look(members, now);
          for (Attempt attempt : List.copyOf(attempts.values())) {
            if (context.hangs(attempt.learned)) {
              // It should have ended by itself.
              CompletableFuture<?> late = attempt.request;
              ended(attempt, "it gave no answer in time", attempt.isAnswered, 0);
              unsent.add(() -> late.cancel(true));
            }
          }
          dispatch(secret, now);
          return null;
        });
  }

  /** Looks at what each of {@code members} last reported of itself, and starts nothing. */
  synchronized void know(PeerSet members) {
    look(members, context.ticker().nanos());
  }

  /**
   * Sees to it that everything is here that {@code peer} holds now.
   *
   * @return whether that came to be; completes as soon as that is known, or when a request
   *     {@linkplain SyncContext#hangs hangs}
   */
  CompletableFuture<Coverage> cover(VerifiedSecret secret, Wallet peer) {
    return locked(
        () -> {
          long now = context.ticker().nanos();
          LegacyPeer known = peers.get(peer);
          if (known == null) {
            return CompletableFuture.completedFuture(Incomplete.SILENT);
          }
          if (known.isHeldOff(now)) {
            return CompletableFuture.completedFuture(Incomplete.LACKING);
          }
          Attempt running = attempts.get(peer);
          boolean isSilent =
              running != null && !running.isAnswered && now - running.begun >= PATIENCE.toNanos();
          Long hangs = hanging.get(peer);
          if (isSilent || hangs != null && now - hangs < PATIENCE.toNanos()) {
            return CompletableFuture.completedFuture(Incomplete.SILENT);
          }
          CompletableFuture<Coverage> result =
              asked.computeIfAbsent(peer, none -> new CompletableFuture<>());
          dispatch(secret, now);
          return hangs == null ? result : CompletableFuture.completedFuture(Incomplete.SILENT);
        });
  }

  private void look(PeerSet members, long now) {
    long incarnation = context.catchUp().incarnation();
    peers.keySet().removeIf(wallet -> members.peer(wallet).isEmpty());
    for (Peer peer : members.peers()) {
      Optional<Probe> probe = lastProbe.apply(peer.wallet());
      Optional<PeerStatus> status = probe.flatMap(Probe::status);
      if (context.transport().kind(peer) != PeerKind.NATIVE) {
        peers.remove(peer.wallet());
      } else if (status.isPresent()) {
        LegacyPeer known = peers.computeIfAbsent(peer.wallet(), _ -> new LegacyPeer(now));
        known.probed(peer, status.get(), values.getAsLong());
      } else if (probe.isPresent() && peers.containsKey(peer.wallet())) {
        peers.get(peer.wallet()).markUnreachable();
      }
    }
    peers.values().forEach(peer -> peer.lookIn(incarnation));
    hanging.keySet().retainAll(peers.keySet());
    if (openings.getAsLong() != seenOpenings) {
      seenOpenings = openings.getAsLong();
      peers.values().forEach(LegacyPeer::demand);
    }
  }

  private void dispatch(VerifiedSecret secret, long now) {
    for (LegacyPeer peer : peers.values()) {
      Wallet wallet = peer.peer().wallet();
      if (attempts.isEmpty() && (peer.isDue(now) || asked.containsKey(wallet))) {
        start(peer, secret);
      }
    }
    // Who is no member any more can't be waited for.
    for (Wallet gone : asked.keySet().stream().filter(one -> !peers.containsKey(one)).toList()) {
      CompletableFuture<Coverage> result = asked.remove(gone);
      unsent.add(() -> result.complete(Incomplete.SILENT));
    }
  }

  private void start(LegacyPeer peer, VerifiedSecret secret) {
    CompletableFuture<Coverage> waiting = asked.remove(peer.peer().wallet());

    Attempt attempt =
        new Attempt(peer, secret, waiting == null ? new CompletableFuture<>() : waiting);
    attempts.put(attempt.wallet(), attempt);
    peer.started(attempt.begun);
    unsent.add(() -> begin(attempt));
  }

  /** The number of the peer's values may do, once it has all that is here. */
  private void begin(Attempt attempt) {

    attempt.values = values.getAsLong();
    CompletableFuture<OptionalLong> delivered = deliver.apply(attempt.wallet());
    synchronized (this) {
      attempt.request = delivered;
    }
    if (!delivered.isDone()) {
      context.scheduler().after(PATIENCE, () -> delivered.complete(OptionalLong.empty()));
    }
    delivered.thenAccept(refusals -> askForNumber(attempt, refusals));
  }

  private void askForNumber(Attempt attempt, OptionalLong refusals) {
    attempt.refusals = refusals;
    send(
        attempt,
        () -> context.transport().status(attempt.peer),
        status -> {
          if (isPullNeeded(attempt, status)) {
            download(attempt);
          }
        });
  }

  private boolean isPullNeeded(Attempt attempt, PeerStatus status) {
    return locked(
        () -> {
          LegacyPeer peer = attempt.from;
          peer.reported(status);
          if (!peer.serves()) {
            finish(attempt, Incomplete.SILENT);
          } else if (!peer.isDue(attempt.begun) && lacksNothing(attempt)) {
            finish(attempt, new Coverage.Complete(peer.refused()));
          } else {
            return true;
          }
          return false;
        });
  }

  private boolean lacksNothing(Attempt attempt) {
    long now = values.getAsLong();
    return now == attempt.values && attempt.from.lacksNothing(now, attempt.refusals, attempt.begun);
  }

  private void download(Attempt attempt) {
    SnapshotDownload download = attempt.download;
    send(
        attempt,
        () -> context.ask(attempt.peer, download.request(), attempt.secret),
        reported -> {
          if (!download.take(attempt.secret, reported)) {
            throw new NotAcknowledgedException(
                "some of its records can't be taken now: " + download.total());
          }
          succeeded(attempt);
        });
  }

  /** Sends a request of {@code attempt}, and goes on with its answer, on another thread. */
  private <T> void send(Attempt attempt, Supplier<CompletableFuture<T>> request, Consumer<T> then) {
    CompletableFuture<T> answer = Failures.caught(request);
    synchronized (this) {
      attempt.request = answer;
    }
    answer
        .thenAcceptAsync(
            reported -> {
              if (goesOn(attempt)) {
                then.accept(reported);
              }
            },
            context.scheduler())
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                failed(attempt, failure);
              }
            });
  }

  /** Whether {@code attempt}, which was answered just now, was not given up. */
  private synchronized boolean goesOn(Attempt attempt) {
    attempt.isAnswered = true;
    attempt.learned = context.ticker().nanos();
    hanging.remove(attempt.wallet());
    return attempts.get(attempt.wallet()) == attempt;
  }

  private void succeeded(Attempt attempt) {
    SnapshotDownload download = attempt.download;
    locked(
        () -> {
          if (attempts.get(attempt.wallet()) == attempt) {
            attempt.from.succeeded(
                attempt.incarnation,
                download.refused(),
                values.getAsLong(),
                attempt.refusals,
                context.settings().interval(),
                context.ticker().nanos());
            finish(attempt, new Coverage.Complete(attempt.from.refused()));
          }
          return null;
        });
    Level level = download.total().merged() > 0 ? Level.INFO : Level.DEBUG;
    LOG.log(level, "took the records of peer {0}: {1}", attempt.wallet(), download.total());
  }

  private void failed(Attempt attempt, Throwable failure) {
    PushFailure why = PushFailure.of(failure);

    int status =
        Failures.cause(failure) instanceof PeerException refusal ? refusal.status().orElse(0) : 0;
    boolean isSilent =
        switch (why.kind()) {
          case UNREACHABLE, TIMED_OUT, NOT_SERVING -> true;
          // Only a server answered, whose application is not there: it starts, or ends.
          case REFUSED -> status == NOT_FOUND || status >= FAULTS;
          default -> false;
        };
    locked(
        () -> {
          if (attempts.get(attempt.wallet()) == attempt) {
            if (why.kind() == PushFailure.Kind.INTERNAL) {
              LOG.log(Level.ERROR, "a pull failed", failure);
            }
            ended(attempt, why.detail(), attempt.isAnswered || !isSilent, status);
          }
          return null;
        });
  }

  /**
   * {@code attempt} failed.
   *
   * @param answers whether the peer does answer
   * @param status of its refusal; 0 where there was none
   */
  private void ended(Attempt attempt, String why, boolean answers, int status) {
    long now = context.ticker().nanos();
    LegacyPeer peer = attempt.from;
    if (!answers) {
      peer.backOff(now);
      if (now - attempt.begun >= PATIENCE.toNanos()) {
        hanging.put(attempt.wallet(), now);
      }
    } else if (status == FORBIDDEN ? peer.forbade(now) : peer.failed(now)) {
      LOG.log(
          Level.WARNING,
          "the records of peer {0} could not be taken: {1}; this will be retried",
          attempt.wallet(),
          why);
    }
    finish(attempt, answers ? Incomplete.LACKING : Incomplete.SILENT);
  }

  private void finish(Attempt attempt, Coverage coverage) {
    attempts.remove(attempt.wallet());
    unsent.add(() -> attempt.result.complete(coverage));
    dispatch(attempt.secret, context.ticker().nanos());
  }

  /** Does {@code work} under the lock, and what it left to be sent or told after that. */
  private <T> T locked(Supplier<T> work) {
    T result;
    List<Runnable> after;
    synchronized (this) {
      result = work.get();
      after = List.copyOf(unsent);
      unsent.clear();
    }
    after.forEach(Runnable::run);
    return result;
  }
}
