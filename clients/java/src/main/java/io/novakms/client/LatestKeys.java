package io.novakms.client;

import io.novakms.client.Requests.Outcome;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Derives keys of the latest generation. It starts with the highest generation that it has seen, so
 * a node that has missed a rotation cannot lead it back to an older key. Thread-safe.
 */
final class LatestKeys {
  private final Requests cluster;
  private final AtomicInteger highestSeen = new AtomicInteger();

  /** A derived key and its generation. */
  record Key(byte[] bytes, int generation) {}

  LatestKeys(Requests cluster) {
    this.cluster = cluster;
  }

  /** Takes one request, and one more if the response names a newer generation. */
  Key derive(Operation<byte[]> derivation, Deadline deadline) {
    while (true) {
      int generation = highestSeen.get();
      Outcome outcome = cluster.ask(derivation.newRequest(generation), deadline);
      int latest = Generations.latest(Responses.found(outcome));
      if (latest == generation) {
        return new Key(derivation.read(outcome), generation);
      }
      highestSeen.accumulateAndGet(latest, Math::max);
    }
  }
}
