package io.novakms.registry.rpc;

import io.novakms.model.DoublingDelay;
import io.novakms.registry.rpc.JsonRpc.Batch;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks a provider until it has answered every call, or the time for that is over. What a request
 * left unanswered is asked again: at once where it answered a part, and then as many calls as that
 * part had; after a pause that grows, and fewer, where it answered none. So a provider is asked in
 * its own measure, whether it limits a batch, the calls of a second or the time of a request, and
 * one whose replica lacks a block has the time to get it. A call that it can't answer is given up
 * after a few requests.
 */
public final class BatchRetry {
  /** Requests that bring nothing, one after the other, until the rest is given up. */
  private static final int IN_VAIN = 6;

  /** Requests of one round, whatever they bring. */
  private static final int MOST = 64;

  private static final int PART = 4;
  private static final DoublingDelay PAUSE =
      new DoublingDelay(Duration.ofMillis(50), Duration.ofMinutes(1));

  private final JsonRpc rpc;
  private final List<RetryableCall> questions;
  private final RetryDeadline patience;
  private final List<RpcResponse> answers = new ArrayList<>();
  private final List<Integer> open = new ArrayList<>();
  private int requests;
  private boolean hasTimedOut;

  /** A smaller number of calls than this goes into a request: so many were refused. */
  private int tooMany = Integer.MAX_VALUE;

  public BatchRetry(JsonRpc rpc, List<RetryableCall> questions, RetryDeadline patience) {
    this.rpc = rpc;
    this.questions = questions;
    this.patience = patience;
  }

  /** Returns whether the provider accepted a request and did not answer it in time. */
  boolean hasTimedOut() {
    return hasTimedOut;
  }

  /**
   * The answers to all questions, in their order, and how many requests they took. One that stayed
   * without an answer has what came in place of it. To be called once.
   *
   * @throws ChainException where the provider does not answer at all
   */
  public Batch ask() {
    for (int i = 0; i < questions.size(); i++) {
      answers.add(RpcResponse.Failure.MISSING);
      open.add(i);
    }
    boolean reached = false;
    ChainException failure = null;
    int size = questions.size();
    int inVain = 0;
    int pauses = 0;
    while (!open.isEmpty() && requests < MOST) {
      int most = Math.min(Math.min(size, rpc.atOnce()), open.size());
      List<Integer> some = List.copyOf(open.subList(0, most));
      Duration wanted = Duration.ZERO;
      int answered = 0;
      try {
        answered = ask(some);
        reached = true;
      } catch (ChainException e) {
        requests++;
        failure = e;
        hasTimedOut |= e.getCause() instanceof InterruptedIOException;
        wanted = JsonRpc.retryAfter(e);
        if (!mayHelp(e, some.size())) {
          break;
        }
      }
      if (answered == some.size()) {
        size = Math.min(size * PART, tooMany - 1);
      } else if (answered > 0) {
        size = answered;
      } else {
        tooMany = Math.min(tooMany, Math.max(2, some.size()));
        size = Math.max(1, some.size() / PART);
      }
      inVain = answered > 0 ? 0 : inVain + 1;
      if (open.isEmpty() || inVain > IN_VAIN || patience.isOver()) {
        break;
      }
      if (answered == 0) {
        Duration pause = PAUSE.after(pauses++);
        Duration next = wanted.compareTo(pause) > 0 ? wanted : pause;
        if (!patience.allows(next)) {
          break;
        }
        rpc.pause(next);
      }
    }
    if (!reached && failure != null) {
      throw failure;
    }
    return new Batch(answers, requests);
  }

  /** Whether to go on after {@code failure} of a request with {@code calls}. */
  private static boolean mayHelp(ChainException failure, int calls) {
    return JsonRpc.mayPass(failure) || calls > 1 && JsonRpc.mayBeTheSize(failure);
  }

  /** Asks {@code some}; how many of them were answered. */
  private int ask(List<Integer> some) {
    Batch batch = rpc.call(some.stream().map(i -> questions.get(i).call()).toList());
    requests += batch.requests();
    List<Integer> unanswered = new ArrayList<>();
    for (int i = 0; i < some.size(); i++) {
      int place = some.get(i);
      answers.set(place, batch.answers().get(i));
      if (!questions.get(place).isAnswer().test(answers.get(place))) {
        unanswered.add(place);
      }
    }
    open.removeAll(some);
    // The calls after them may be answered.
    open.addAll(unanswered);
    return some.size() - unanswered.size();
  }
}
