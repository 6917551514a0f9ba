package io.novakms.http.exchange;

import io.novakms.auth.ClientAddress;
import io.novakms.auth.RateLimiter;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;

/**
 * Slows down an address that floods the node without authenticating, and an app that {@linkplain
 * MemoryBudget.Reservation#overload overloads} it.
 *
 * <p>A refusal costs almost as much as a small response, so a rate limit alone does not stop
 * pipelining connections from keeping every core busy. A delayed response does: its connection
 * cannot send the next request meanwhile, and no thread waits for it. Since nothing is refused,
 * this also applies to probes, and to an address that all clients share.
 */
final class Pacing {
  /** Short enough for probes with a time-out of one second. */
  static final Duration DELAY = Duration.ofMillis(500);

  private Pacing() {}

  /**
   * Counts the response to an unauthenticated request, and returns whether to delay it.
   *
   * @param isNonce whether the request was {@code GET /nonce}
   */
  static boolean delays(RateLimiter pace, ClientAddress client, boolean isNonce, int status) {
    // Registered apps need their nonces, and need to learn quickly that a node is closed.
    boolean isExempt =
        isNonce && status == HttpServletResponse.SC_OK
            || status >= HttpServletResponse.SC_INTERNAL_SERVER_ERROR;
    return !isExempt && !pace.admits(client);
  }
}
