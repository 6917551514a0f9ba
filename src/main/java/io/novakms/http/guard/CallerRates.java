package io.novakms.http.guard;

import io.novakms.auth.RateLimitedException;
import io.novakms.auth.RateLimits;
import io.novakms.registry.AppCaller;

/**
 * Counts one request of a caller that the registry knows against the limits of its wallet, its app
 * and its grant. A wallet that is over its own limit takes nothing from its app's. A method that
 * refuses the request throws {@link RateLimitedException}.
 */
record CallerRates(RateLimits limits, InboundRequest request, AppCaller caller) {
  /**
   * Counts the request before its body is read. The opening of a channel spares the app's limit,
   * which would otherwise admit only half as many short-lived callers.
   */
  void registered(boolean opensChannel) {
    limits.checkRegistered(request.client(), caller.wallet());
    checkHolder(1, 1);
    if (!opensChannel) {
      limits.checkApp(caller.appId(), 1, 1);
    }
  }

  /** Counts the admitted request as {@code cost} requests in total. */
  void weighed(int cost) {
    limits.checkCost(request.client(), caller.wallet(), cost);
    int shared = caller.grant().isEmpty() ? cost : limits.holders().capped(caller.appId(), cost);
    checkHolder(shared - 1, shared);
    limits.checkApp(caller.appId(), shared - 1, shared);
  }

  /** Counts the size and the work of the answered request. It refuses only later requests. */
  void answered() {
    limits.charge(caller.wallet(), request.size().requests(), request.work().requests());
    if (caller.grant().isPresent()) {
      long requests = request.size().requests() + request.work().requests();
      limits.holders().charge(caller.appId(), caller.wallet(), requests);
    }
  }

  private void checkHolder(int requests, int total) {
    if (caller.grant().isPresent()) {
      limits.holders().check(caller.appId(), caller.wallet(), requests, total);
    }
  }
}
