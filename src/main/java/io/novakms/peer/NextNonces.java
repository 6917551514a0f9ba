package io.novakms.peer;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The nonces that peers sent with their authenticated responses ({@code X-KMS-Next-Nonce}, protocol
 * section 5). Each is kept for a limited time and used once. Concurrent requests need one each:
 * fetching them instead costs a round trip and runs into the peer's rate limit.
 */
final class NextNonces {
  private static final int MAX_PEERS = 10_000;

  /** Twice the number of requests that a peer accepts at once. */
  private static final int MAX_PER_PEER = 32;

  // What is signed is nonce, recipient and time with colons between, so a nonce has none.
  private static final Pattern NONCE = Pattern.compile("[A-Za-z0-9+/_-]{16,128}={0,2}");

  // Each queue has the newest nonce first, and is guarded by its own lock.
  private final Cache<Wallet, Deque<Kept>> nonces;
  private final Ticker ticker;
  private final long lifetimeNanos;

  private record Kept(String nonce, long sinceNanos) {}

  /** An empty store that keeps each nonce for {@code lifetime}. */
  NextNonces(Duration lifetime, Ticker ticker) {
    this.ticker = ticker;
    this.lifetimeNanos = lifetime.toNanos();
    this.nonces = Caches.whileUsed(MAX_PEERS, lifetime, ticker).build();
  }

  /** Whether {@code text} may be signed as a nonce: short, and of Base64's alphabet. */
  static boolean isNonce(String text) {
    return NONCE.matcher(text).matches();
  }

  /** Keeps {@code nonce}, where it is one, for the next request to the peer. */
  void keep(Wallet peer, String nonce) {
    if (isNonce(nonce)) {
      Deque<Kept> kept = nonces.get(peer, none -> new ArrayDeque<>());
      synchronized (kept) {
        kept.addFirst(new Kept(nonce, ticker.nanos()));
        if (kept.size() > MAX_PER_PEER) {
          kept.removeLast();
        }
      }
    }
  }

  /** Returns the newest nonce that is kept for the peer, for one use. */
  Optional<String> take(Wallet peer) {
    Deque<Kept> kept = nonces.get(peer, none -> new ArrayDeque<>());
    synchronized (kept) {
      return Optional.ofNullable(kept.pollFirst())
          .filter(newest -> ticker.nanos() - newest.sinceNanos() < lifetimeNanos)
          .map(Kept::nonce);
    }
  }

  /** Drops the nonces of a peer that refused one, since it has probably restarted. */
  void forget(Wallet peer) {
    nonces.invalidate(peer);
  }
}
