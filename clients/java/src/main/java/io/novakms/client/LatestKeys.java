package io.novakms.client;

import io.novakms.client.Requests.Outcome;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Derives keys of the latest generation. It starts with the highest generation that it has seen, so
 * a node that has missed a rotation cannot lead it back to an older key. Thread-safe.
 */
final class LatestKeys {
  private final AtomicInteger highestSeen = new AtomicInteger();

  /** A derived key and its generation. */
  record Key(byte[] bytes, int generation) {}

  /** A derivation's response and its key. */
  record Fetched(Outcome response, byte[] key) {}

  /** Takes one request, and one more if the response names a newer generation. */
  Key derive(IntFunction<Fetched> ofGeneration) {
    while (true) {
      int generation = highestSeen.get();
      Fetched fetched = ofGeneration.apply(generation);
      int latest = Generations.latest(Responses.found(fetched.response()));
      if (latest == generation) {
        return new Key(fetched.key(), generation);
      }
      highestSeen.accumulateAndGet(latest, Math::max);
    }
  }
}
