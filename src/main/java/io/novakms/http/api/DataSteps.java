package io.novakms.http.api;

import io.novakms.http.guard.AppRequest;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.Ticker;
import io.novakms.sync.MemberWait;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.lookup.OutdatedReads;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.read.FreshReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Runs the {@linkplain DataStep steps} of operations to their end. Thread-safe. */
record DataSteps(
    ReplicatedWrites writes,
    ConditionalWrites claims,
    FreshReads fresh,
    AbsentReads absent,
    OutdatedReads outdated,
    Duration writeTimeout,
    Ticker ticker) {
  /** Maximum size of the present records of claims that run together. It bounds their memory. */
  private static final int MAX_HELD_BYTES = 1 << 20;

  /** Runs the operation of a single request, and returns its response. */
  JsonNode run(AppRequest request, DataStep first) {
    return runAll(request, List.of(first), Function.identity()).get(0).get();
  }

  /**
   * Runs operations on distinct keys. Their writes share one journal sync and one push, their reads
   * share their messages, and their claims share each round.
   *
   * @param begin returns an operation's first step, or throws if the operation is invalid
   * @return the response or the failure of each operation, in the same order
   * @throws KmsException if too many requests are waiting. No operation has changed anything then
   */
  <T> List<Attempt<JsonNode>> runAll(
      AppRequest request, List<T> operations, Function<T, DataStep> begin) {
    List<Progress> all =
        operations.stream().map(one -> new Progress(() -> begin.apply(one))).toList();
    if (all.stream().anyMatch(Progress::hasToWait)) {
      request.reserveWait();
    }
    long begun = ticker.nanos();
    readFresh(request, all, ReadMode.DEFAULT);
    readFresh(request, all, ReadMode.CONSISTENT);
    while (all.stream().anyMatch(Progress::awaitsSharedStep)) {
      share(
          all,
          DataStep.Write.class,
          steps -> writes.writeAll(steps.stream().map(DataStep.Write::write).toList(), begun),
          (step, stored) -> step.next().apply(stored));
      share(
          all,
          DataStep.Refresh.class,
          steps ->
              outdated.refresh(
                  request.secret(), steps.stream().map(DataStep.Refresh::key).toList()),
          (step, refreshed) -> step.next().get());
      share(
          all,
          DataStep.Lookup.class,
          steps ->
              absent.findAll(
                  request.secret(),
                  request.app(),
                  steps.stream().map(DataStep.Lookup::key).toList()),
          (step, found) -> step.next().apply(found));
    }
    runRemaining(request, all, begun);
    return all.stream().map(Progress::result).toList();
  }

  private void readFresh(AppRequest request, List<Progress> all, ReadMode mode) {
    List<Progress> reads =
        all.stream()
            .filter(one -> one.step() instanceof DataStep.Fresh read && read.mode() == mode)
            .toList();
    if (reads.isEmpty()) {
      return;
    }
    List<DataStep.Fresh> steps = reads.stream().map(one -> (DataStep.Fresh) one.step()).toList();
    List<Attempt<FreshReads.Found>> results =
        fresh.readAll(mode.reader(request), steps.stream().map(DataStep.Fresh::key).toList());
    for (int i = 0; i < steps.size(); i++) {
      DataStep.Fresh step = steps.get(i);
      Attempt<FreshReads.Found> result = results.get(i);
      reads
          .get(i)
          .advance(
              result.result().isEmpty() && !fresh.isAvailable()
                  ? step.otherwise()
                  : () -> step.next().apply(result.get()));
    }
  }

  /** Performs all steps of one {@code kind} in one call, and advances their operations. */
  private static <S extends DataStep, R> void share(
      List<Progress> all,
      Class<S> kind,
      Function<List<S>, List<Attempt<R>>> perform,
      BiFunction<S, R, DataStep> next) {
    List<Progress> waiting = all.stream().filter(one -> kind.isInstance(one.step())).toList();
    if (waiting.isEmpty()) {
      return;
    }
    List<S> steps = waiting.stream().map(one -> kind.cast(one.step())).toList();
    Attempt<List<Attempt<R>>> results = Attempt.of(() -> perform.apply(steps));
    for (int i = 0; i < steps.size(); i++) {
      int index = i;
      waiting.get(i).advance(() -> next.apply(steps.get(index), results.get().get(index).get()));
    }
  }

  /**
   * Runs the operations that need quorum rounds, one group after another. It stops as soon as one
   * wait has timed out. Otherwise a batch could hold its thread for a hundred time-outs.
   */
  private void runRemaining(AppRequest request, List<Progress> all, long begun) {
    long timeoutNanos = writeTimeout.toNanos();
    long lastStart = begun;
    boolean isLate = false;
    for (List<Progress> group : groups(all)) {
      long now = ticker.nanos();
      isLate |=
          now - lastStart >= timeoutNanos || now - begun >= MemberWait.MAX_TIMEOUTS * timeoutNanos;
      lastStart = now;
      if (isLate) {
        group.forEach(operation -> operation.advance(DataSteps::notStarted));
      } else if (group.get(0).step() instanceof DataStep.Alone alone) {
        group.get(0).advance(() -> new DataStep.Done(alone.work().get()));
      } else {
        share(
            group,
            DataStep.Claim.class,
            steps ->
                claims.writeAll(
                    request.secret(), steps.stream().map(DataStep.Claim::write).toList()),
            (step, outcome) -> new DataStep.Done(step.response().apply(outcome)));
      }
    }
  }

  /** Returns the groups of claims, followed by a group for each operation that runs alone. */
  private static List<List<Progress>> groups(List<Progress> all) {
    List<List<Progress>> groups = new ArrayList<>();
    long bytes = 0;
    for (Progress operation : all) {
      if (operation.step() instanceof DataStep.Claim claim) {
        bytes += claim.heldBytes();
        if (groups.isEmpty() || bytes > MAX_HELD_BYTES) {
          groups.add(new ArrayList<>());
          bytes = claim.heldBytes();
        }
        groups.get(groups.size() - 1).add(operation);
      }
    }
    all.stream()
        .filter(operation -> operation.step() instanceof DataStep.Alone)
        .forEach(operation -> groups.add(List.of(operation)));
    return groups;
  }

  private static DataStep notStarted() {
    throw KmsException.unavailable(
        "the batch ran out of time before this operation started, and nothing was changed: send"
            + " the operation again");
  }

  /** How far one operation has come. It has either a next step or a failure. */
  private static final class Progress {
    private Attempt<DataStep> reached;

    Progress(Supplier<DataStep> first) {
      advance(first);
    }

    void advance(Supplier<DataStep> next) {
      reached = Attempt.of(next);
    }

    /** Returns the next step; null after a failure. */
    DataStep step() {
      return reached.result().orElse(null);
    }

    boolean hasToWait() {
      return step() != null && !(step() instanceof DataStep.Done);
    }

    boolean awaitsSharedStep() {
      return step() instanceof DataStep.Write
          || step() instanceof DataStep.Refresh
          || step() instanceof DataStep.Lookup;
    }

    Attempt<JsonNode> result() {
      return Attempt.of(() -> ((DataStep.Done) reached.get()).response());
    }
  }
}
