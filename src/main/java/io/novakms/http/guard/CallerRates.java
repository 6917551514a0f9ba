package io.novakms.http.guard;

import io.novakms.auth.RateLimitedException;
import io.novakms.auth.RateLimits;
import io.novakms.model.Wallet;

/**
 * Counts a request against the rate limits, each time the guard has learned more about it. Every
 * method throws {@link RateLimitedException} if the request is over a limit.
 */
interface CallerRates {
  /** Other members may call at any rate. */
  CallerRates UNLIMITED = new CallerRates() {};

  /** Counts a request that has proven nothing yet. */
  default void received(InboundRequest request) {}

  /** Counts a request whose caller has proven {@code wallet}. */
  default void proven(InboundRequest request, Wallet wallet) {}

  /** Counts a request whose {@code wallet} the registry knows. */
  default void registered(InboundRequest request, Wallet wallet) {}

  /** Counts an admitted request as {@code cost} requests in total. */
  default void weighed(InboundRequest request, Wallet wallet, int cost) {}

  /** The limits of apps. */
  record OfApps(RateLimits limits) implements CallerRates {
    @Override
    public void received(InboundRequest request) {
      limits.requests().check(request.client());
    }

    @Override
    public void proven(InboundRequest request, Wallet wallet) {
      limits.checkProven(request.client(), wallet);
    }

    @Override
    public void registered(InboundRequest request, Wallet wallet) {
      limits.checkRegistered(request.client(), wallet);
    }

    @Override
    public void weighed(InboundRequest request, Wallet wallet, int cost) {
      limits.checkCost(request.client(), wallet, cost);
    }
  }
}
