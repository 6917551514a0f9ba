package io.novakms.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The nonces that a node gave along with its answers, the latest first, since they end by time. As
 * many as requests are under way at once will do. Safe for use by many threads.
 */
final class Nonces {
  /**
   * How long a nonce is used. A node can't seal its refusal of an expired nonce, so that refusal
   * would leave the outcome of a write in doubt. Nodes accept a nonce for two minutes by default.
   */
  static final Duration LIFETIME = Duration.ofSeconds(20);

  private static final int KEPT = 64;

  private record Kept(String nonce, Deadline end) {}

  private final ConcurrentLinkedDeque<Kept> nonces = new ConcurrentLinkedDeque<>();

  /** Takes one out, which no other caller gets then. */
  Optional<String> take() {
    return Optional.ofNullable(nonces.pollFirst())
        .filter(kept -> !kept.end().hasPassed())
        .map(Kept::nonce);
  }

  /** Keeps one for the next request. */
  void keep(String nonce) {
    nonces.addFirst(new Kept(nonce, Deadline.in(LIFETIME)));
    if (nonces.size() > KEPT) {
      nonces.pollLast();
    }
  }

  /** Forgets all of them, as a node that has restarted does. */
  void clear() {
    nonces.clear();
  }
}
