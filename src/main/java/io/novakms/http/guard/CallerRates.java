package io.novakms.http.guard;

import io.novakms.auth.RateLimitedException;
import io.novakms.auth.RateLimits;
import io.novakms.model.Wallet;
import io.novakms.registry.AppCaller;

/**
 * Counts a request against the rate limits, each time the guard has learned more about it. Every
 * method throws {@link RateLimitedException} if the request is over a limit.
 *
 * @param <C> what the registry knows of the caller
 */
interface CallerRates<C> {
  /** Other members may call at any rate. */
  static <C> CallerRates<C> unlimited() {
    return new CallerRates<>() {};
  }

  /** Counts a request that has proven nothing yet. */
  default void received(InboundRequest request) {}

  /** Counts a request whose caller has proven {@code wallet}. */
  default void proven(InboundRequest request, Wallet wallet) {}

  /** Counts a request whose {@code wallet} the registry has refused. */
  default void unregistered(InboundRequest request, Wallet wallet) {}

  /** Counts a request for which the registry could not be asked. */
  default void unanswered(InboundRequest request) {}

  /** Counts a request whose {@code wallet} the registry knows as {@code caller}. */
  default void registered(InboundRequest request, Wallet wallet, C caller) {}

  /** Counts the opening of a channel, in place of {@link #registered}. */
  default void opening(InboundRequest request, Wallet wallet, C caller) {}

  /** Counts an admitted request as {@code cost} requests in total. */
  default void weighed(InboundRequest request, Wallet wallet, C caller, int cost) {}

  /** Counts the size and the work of an answered request. It refuses only later requests. */
  default void answered(InboundRequest request, Wallet wallet, C caller) {}

  /** The limits of apps. A wallet that is over its own limit takes nothing from its app's. */
  record OfApps(RateLimits limits) implements CallerRates<AppCaller> {
    @Override
    public void received(InboundRequest request) {
      limits.requests().check(request.client());
    }

    @Override
    public void proven(InboundRequest request, Wallet wallet) {
      limits.checkInstance(request.client(), wallet);
    }

    @Override
    public void unregistered(InboundRequest request, Wallet wallet) {
      limits.checkUnregistered(request.client(), wallet);
    }

    @Override
    public void unanswered(InboundRequest request) {
      limits.refundRequest(request.client());
    }

    @Override
    public void registered(InboundRequest request, Wallet wallet, AppCaller caller) {
      limits.checkRegistered(request.client(), wallet);
      checkHolder(caller, 1, 1);
      limits.apps().check(caller.appId(), 1, 1);
    }

    /** The app's limit is spared, or it would admit only half as many short-lived callers. */
    @Override
    public void opening(InboundRequest request, Wallet wallet, AppCaller caller) {
      limits.checkRegistered(request.client(), wallet);
      checkHolder(caller, 1, 1);
    }

    @Override
    public void weighed(InboundRequest request, Wallet wallet, AppCaller caller, int cost) {
      limits.checkCost(request.client(), wallet, cost);
      int shared = caller.grant().isEmpty() ? cost : limits.holders().capped(caller.appId(), cost);
      checkHolder(caller, shared - 1, shared);
      limits.apps().check(caller.appId(), shared - 1, shared);
    }

    @Override
    public void answered(InboundRequest request, Wallet wallet, AppCaller caller) {
      limits.charge(wallet, request.size().requests(), request.work().requests());
      if (caller.grant().isPresent()) {
        long requests = request.size().requests() + request.work().requests();
        limits.holders().charge(caller.appId(), wallet, requests);
      }
    }

    private void checkHolder(AppCaller caller, int requests, int total) {
      if (caller.grant().isPresent()) {
        limits.holders().check(caller.appId(), caller.wallet(), requests, total);
      }
    }
  }
}
