package io.novakms.client;

import io.novakms.client.NovaKmsException.GenerationRetired;
import io.novakms.client.Requests.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Derives keys of the latest generation. It starts with the highest generation that it has seen, so
 * a node that has missed a rotation cannot lead it back to an older key. Thread-safe.
 */
final class LatestKeys {
  /** After this pause the client asks first, because a wrong guess counts as use of an old key. */
  static final Duration MAX_IDLE = Duration.ofMinutes(5);

  private final Requests cluster;
  private final Duration maxIdle;
  private final AtomicInteger highestSeen = new AtomicInteger();
  private volatile Deadline nextQuestion = Deadline.in(Duration.ZERO);

  LatestKeys(Requests cluster, Duration maxIdle) {
    this.cluster = cluster;
    this.maxIdle = maxIdle;
  }

  /** Returns whether no node has reported the latest generation recently. */
  boolean isStale() {
    return nextQuestion.hasPassed();
  }

  /** Asks for the latest generation, with a path that nodes never lock or count. */
  int ask(Deadline end) {
    Operation<byte[]> probe = Operation.derive(NodeClient.PROBE_PATH);
    return note(List.of(cluster.ask(probe.newRequest(OptionalInt.of(highestSeen.get())), end)));
  }

  /** Returns the latest generation that a response has named. */
  int known() {
    return highestSeen.get();
  }

  /** Returns the latest generation, or without a request a known one above all of {@code used}. */
  int above(IntStream used, Deadline end) {
    int known = highestSeen.get();
    return used.allMatch(generation -> generation < known) ? known : ask(end);
  }

  /** Fetches once, and once more if there turns out to be a newer generation. */
  <T> T derive(IntFunction<T> ofGeneration, Function<T, List<Outcome>> responses, Deadline end) {
    if (isStale()) {
      ask(end);
    }
    while (true) {
      int generation = highestSeen.get();
      try {
        T fetched = ofGeneration.apply(generation);
        if (note(responses.apply(fetched)) == generation) {
          return fetched;
        }
      } catch (GenerationRetired e) {
        if (ask(end) == generation) {
          throw e;
        }
      }
    }
  }

  /** Learns from responses with a key, and returns the latest generation that is known. */
  int note(List<Outcome> responses) {
    for (Outcome response : responses) {
      highestSeen.accumulateAndGet(Generations.latest(Responses.found(response)), Math::max);
      nextQuestion = Deadline.in(maxIdle);
    }
    return highestSeen.get();
  }
}
