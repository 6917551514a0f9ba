package io.novakms.budget;

import io.novakms.model.Attempt;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.lookup.UndecidedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Group commit: runs one round for a key at a time, and gives the next round all jobs that arrived
 * meanwhile. One of the waiting threads runs the round for the others. Thread-safe.
 *
 * @param <J> a job
 * @param <R> the result of a job
 */
final class SharedRounds<J, R> {
  private final WaitingRequests waiting;
  private final Duration maxWait;
  private final Consumer<String> awaitTurn;

  /** The callers that wait for the next round of each key that has a round under way. */
  private final Map<String, List<Caller>> queues = new HashMap<>();

  private final class Caller {
    final List<J> jobs;

    /** Completes when the caller has its results, or has to run a round. */
    final CompletableFuture<Boolean> woken = new CompletableFuture<>();

    // Both guarded by the lock of the enclosing object.
    boolean leads;
    Attempt<List<R>> results;

    Caller(List<J> jobs) {
      this.jobs = jobs;
    }
  }

  /**
   * Creates rounds for which a caller waits at most {@code maxWait}, unless it runs them.
   *
   * @param awaitTurn delays a key's round. Jobs that arrive meanwhile still join that round
   */
  SharedRounds(WaitingRequests waiting, Duration maxWait, Consumer<String> awaitTurn) {
    this.awaitTurn = awaitTurn;
    this.waiting = waiting;
    this.maxWait = maxWait;
  }

  /**
   * Returns the results of {@code jobs}, which run in their order in a round that starts after this
   * call.
   *
   * @param round returns one result for each job. It may get the jobs of other callers too, or
   *     another caller's function may be used instead
   * @throws UndecidedException if the wait is too long; the jobs may still run
   */
  List<R> run(String key, List<J> jobs, Function<List<J>, List<R>> round) {
    Caller caller = new Caller(jobs);
    if (!enter(key, caller)) {
      waiting.await(caller.woken, maxWait);
    }
    if (leave(key, caller)) {
      lead(key, caller, round);
    }
    return resultsOf(caller).get();
  }

  /** Queues the caller, and returns whether it can run a round at once. */
  private synchronized boolean enter(String key, Caller caller) {
    List<Caller> queue = queues.putIfAbsent(key, new ArrayList<>());
    if (queue == null) {
      caller.leads = true;
    } else {
      queue.add(caller);
    }
    return queue == null;
  }

  /** Ends the caller's wait, and returns whether it must run a round. */
  private synchronized boolean leave(String key, Caller caller) {
    if (queues.containsKey(key)) {
      queues.get(key).remove(caller);
    }
    return caller.leads;
  }

  private void lead(String key, Caller leader, Function<List<J>, List<R>> round) {
    List<Caller> group = new ArrayList<>(List.of(leader));
    try {
      awaitTurn.accept(key);
      group.addAll(takeQueue(key));
      List<J> jobs = group.stream().flatMap(caller -> caller.jobs.stream()).toList();
      distribute(group, Attempt.of(() -> round.apply(jobs)));
    } finally {
      handOver(key).ifPresent(next -> next.woken.complete(true));
      group.forEach(caller -> caller.woken.complete(true));
    }
  }

  private synchronized List<Caller> takeQueue(String key) {
    return queues.put(key, new ArrayList<>());
  }

  private synchronized void distribute(List<Caller> group, Attempt<List<R>> all) {
    int offset = 0;
    for (Caller caller : group) {
      int from = offset;
      caller.results = Attempt.of(() -> all.get().subList(from, from + caller.jobs.size()));
      offset += caller.jobs.size();
    }
  }

  /** Returns the caller that runs the next round, if any waits. */
  private synchronized Optional<Caller> handOver(String key) {
    if (queues.get(key).isEmpty()) {
      queues.remove(key);
      return Optional.empty();
    }
    Caller next = queues.get(key).remove(0);
    next.leads = true;
    return Optional.of(next);
  }

  private synchronized Attempt<List<R>> resultsOf(Caller caller) {
    return caller.results != null
        ? caller.results
        : Attempt.failed(
            new UndecidedException(
                "the members did not update the key's budgets in time. Nothing was signed. A charge"
                    + " may have been made. Repeat the same request soon: the ledger does not charge its most recent payments again"));
  }
}
