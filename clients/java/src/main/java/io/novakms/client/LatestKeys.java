package io.novakms.client;

import io.novakms.client.Requests.Outcome;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Derives keys of the latest generation. It starts with the highest generation that it has seen, so
 * a node that has missed a rotation cannot lead it back to an older key. Thread-safe.
 */
final class LatestKeys {
  private final AtomicInteger highestSeen = new AtomicInteger();

  /** Fetches once, and once more if one of the responses names a newer generation. */
  <T> T derive(IntFunction<T> ofGeneration, Function<T, List<Outcome>> responses) {
    while (true) {
      int generation = highestSeen.get();
      T fetched = ofGeneration.apply(generation);
      int latest = generation;
      for (Outcome response : responses.apply(fetched)) {
        latest = Math.max(latest, Generations.latest(Responses.found(response)));
      }
      if (latest == generation) {
        return fetched;
      }
      highestSeen.accumulateAndGet(latest, Math::max);
    }
  }
}
