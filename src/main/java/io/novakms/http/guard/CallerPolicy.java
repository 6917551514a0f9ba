package io.novakms.http.guard;

import io.novakms.auth.CallerKind;
import io.novakms.auth.Proof;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * How the {@link RequestGuard} checks one kind of caller.
 *
 * @param kind how such a caller proves its wallet
 * @param enter enters the gate; throws a {@link KmsException} of kind UNAVAILABLE where it is
 *     closed to such callers
 * @param rates counts the request against the rate limits
 * @param registered looks the wallet up in the registry; throws a {@link KmsException} of kind
 *     UNAUTHORIZED where the registry does not know it, and FORBIDDEN where it does, and the wallet
 *     is no such caller's
 * @param key the key that the registry has for the caller's envelopes
 * @param bodyLimit how long a body may be
 * @param share counts what a request has reserved for its caller; throws a {@link KmsException} of
 *     kind RATE_LIMITED or UNAVAILABLE where that has its share already
 * @param app the app that the caller is an instance of, where it is one
 * @param <C> what the registry knows of such a caller
 */
record CallerPolicy<C>(
    CallerKind kind,
    Function<Gate, GatePermit> enter,
    CallerRates<C> rates,
    Lookup<C> registered,
    Function<C, TeePublicKey> key,
    BodyLimit bodyLimit,
    BiConsumer<C, MemoryBudget.Reservation> share,
    Function<C, Optional<AppId>> app) {
  /** Finds the caller who made a proof. */
  @FunctionalInterface
  interface Lookup<C> {
    C find(GatePermit permit, Proof proof, RequestAudit audit);
  }
}
