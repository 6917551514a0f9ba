package io.novakms.sync.claim;

import io.novakms.message.RecordKey;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.MemberWait;
import io.novakms.sync.SyncContext;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.claim.ChangeFunction.Seen;
import io.novakms.sync.claim.Operation.Decided;
import io.novakms.sync.lookup.UndecidedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Runs the operations of this node's requests until they are decided. Operations on different keys
 * run together and share their messages. Those on one key take turns, so that a node does not
 * overtake itself. A request holds no key while it waits for another, which rules out deadlocks.
 * Thread-safe.
 */
final class KeyTurns {
  private final SyncContext context;
  private final ClaimNetwork network;
  private final Duration timeout;
  private final Function<String, UndecidedException> undecided;
  private final WaitingRequests waiting;

  /** The end of the operation that is under way for each key, and whether it was decided. */
  private final ConcurrentMap<RecordKey, CompletableFuture<Boolean>> ends =
      new ConcurrentHashMap<>();

  /** The read that is shared by the operations that wait for such an end. */
  private final ConcurrentMap<CompletableFuture<Boolean>, Operation> looks =
      new ConcurrentHashMap<>();

  /** One operation on one key. Used by the thread of its request. */
  static final class Turn {
    final RecordKey recordKey;
    private final ChangeFunction change;
    private final long askedAt;
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private boolean hasWaited;
    private Operation operation;
    private Attempt<Decided> outcome;

    /** Creates the turn of a request that began at {@code askedAt}, by the ticker. */
    Turn(RecordKey recordKey, ChangeFunction change, long askedAt) {
      this.askedAt = askedAt;
      this.recordKey = recordKey;
      this.change = change;
    }

    /** Returns the decision after {@link KeyTurns#run}, or throws the reason why there is none. */
    Decided decided() {
      return outcome.get();
    }

    private boolean awaitsProposal() {
      return operation != null && operation.hasProposed() && !operation.result().isDone();
    }

    private long proposedBytes() {
      return outcome == null && operation != null ? operation.proposedBytes() : 0;
    }
  }

  /** Creates the turns of a node. {@code undecided} makes the exception for a given cause. */
  KeyTurns(Claims claims, Duration timeout, Function<String, UndecidedException> undecided) {
    this.context = claims.context;
    this.network = claims.network;
    this.timeout = timeout;
    this.undecided = undecided;
    this.waiting = claims.waiting;
  }

  /**
   * Gives each turn an outcome. It gives up once neither they nor the operations that they wait for
   * have had a decision for a whole time-out. Like a promise, a proposal waits for disks, so a
   * request that awaits one gets at least two time-outs.
   */
  void run(VerifiedSecret secret, List<Turn> turns) {
    try {
      Request request = new Request(secret, turns);
      for (List<Turn> open = turns; !open.isEmpty(); open = unfinished(open)) {
        request.runFree(open);
        request.awaitTaken(unfinished(open));
      }
    } finally {
      turns.forEach(this::release);
    }
  }

  /** Returns whether an operation on {@code key} is under way. */
  boolean isTaken(RecordKey key) {
    return ends.containsKey(key);
  }

  private static List<Turn> unfinished(List<Turn> turns) {
    return turns.stream().filter(turn -> turn.outcome == null).toList();
  }

  private void fail(Turn turn, String why) {
    turn.outcome = Attempt.failed(undecided.apply(why));
  }

  private void release(Turn turn) {
    if (turn.operation != null && !turn.operation.result().isDone()) {
      turn.operation.giveUp();
    }
    ends.remove(turn.recordKey, turn.end);
    turn.end.complete(turn.outcome != null && turn.outcome.result().isPresent());
  }

  /** The waits of one request, which share a deadline. */
  private final class Request {
    private final VerifiedSecret secret;
    private final long begun = context.ticker().nanos();
    private final List<Turn> own;
    private final MemberWait members;
    private long lastDecided = begun;

    Request(VerifiedSecret secret, List<Turn> turns) {
      this.secret = secret;
      this.own = turns;
      this.members =
          new MemberWait(
              context,
              turns.stream().map(turn -> turn.recordKey).collect(Collectors.toSet()),
              () -> turns.stream().mapToLong(Turn::proposedBytes).sum());
    }

    /** Runs the operations whose keys are free. */
    void runFree(List<Turn> turns) {
      List<Turn> free =
          turns.stream()
              .filter(turn -> ends.putIfAbsent(turn.recordKey, turn.end) == null)
              .toList();
      network.sender.gather(() -> free.forEach(this::start));
      for (Turn turn : free) {
        await(turn, turn.operation).ifPresent(decided -> succeed(turn, decided));
        release(turn);
      }
    }

    private void start(Turn turn) {
      // A write may replace another one only this long, however long it waits for a transfer.
      BooleanSupplier isAwaited =
          () ->
              context.ticker().nanos() - turn.askedAt
                  <= MemberWait.MAX_TIMEOUTS * timeout.toNanos();
      turn.operation = new Operation(secret, turn.recordKey, turn.change, network, isAwaited);
      try {
        if (turn.change instanceof ChangeFunction.Read) {
          turn.operation.look();
        } else if (turn.hasWaited) {
          turn.operation.claimInTurn();
        } else {
          turn.operation.claim();
        }
      } catch (KmsException e) {
        turn.operation.result().completeExceptionally(e);
      }
    }

    /** Waits for the operations that hold the keys of {@code turns} now. */
    void awaitTaken(List<Turn> turns) {
      List<Runnable> waits = new ArrayList<>();
      for (Turn turn : turns) {
        CompletableFuture<Boolean> before = ends.get(turn.recordKey);
        turn.hasWaited = true;
        if (before != null && turn.change.canShareRead()) {
          // Most of the operations that start together lose, and one read can tell them all.
          Operation look = look(turn.recordKey, before);
          waits.add(() -> await(turn, look).ifPresent(seen -> answerFrom(turn, seen)));
        } else if (before != null) {
          waits.add(() -> awaitEnd(turn, before));
        }
      }
      waits.forEach(Runnable::run);
    }

    private void awaitEnd(Turn turn, CompletableFuture<Boolean> before) {
      Optional<Boolean> isDecided = waiting.await(before.copy(), this::left);
      if (isDecided.isEmpty()) {
        fail(turn, "too many requests wait for this key");
      } else if (isDecided.get()) {
        noteDecision();
      }
    }

    private void answerFrom(Turn turn, Decided seen) {
      noteDecision();
      turn.change
          .answer((Seen) seen.result())
          .ifPresent(result -> succeed(turn, new Decided(result, seen.record(), seen.replicas())));
    }

    /** Returns the decision of {@code operation}. If there is none, {@code turn} fails. */
    private Optional<Decided> await(Turn turn, Operation operation) {
      try {
        Optional<Decided> decided = waiting.await(operation.result(), this::left);
        if (decided.isEmpty()) {
          fail(turn, operation.whyUndecided());
        }
        return decided;
      } catch (KmsException e) {
        turn.outcome = Attempt.failed(e);
        return Optional.empty();
      }
    }

    private void succeed(Turn turn, Decided decided) {
      turn.outcome = Attempt.of(() -> decided);
      noteDecision();
    }

    private void noteDecision() {
      // A decision that is only collected after a time-out must not begin another wait.
      if (left().compareTo(Duration.ZERO) > 0) {
        lastDecided = context.ticker().nanos();
      }
    }

    private Duration left() {
      long least = own.stream().anyMatch(Turn::awaitsProposal) ? timeout.toNanos() : 0;
      long extension =
          Math.clamp(lastDecided - begun, least, (MemberWait.MAX_TIMEOUTS - 1) * timeout.toNanos());
      return members.left(timeout.plusNanos(extension));
    }

    /** Returns the read that begins once {@code before} has ended. */
    private Operation look(RecordKey recordKey, CompletableFuture<Boolean> before) {
      Operation look = new Operation(secret, recordKey, new ChangeFunction.Read(), network);
      Operation shared = looks.putIfAbsent(before, look);
      if (shared != null) {
        return shared;
      }
      before.thenRunAsync(
          () -> {
            // A request that arrives after the read has begun must not share it.
            looks.remove(before);
            look.look();
            network.giveUpAfter(timeout.multipliedBy(MemberWait.MAX_TIMEOUTS), look);
          },
          context.scheduler());
      return look;
    }
  }
}
