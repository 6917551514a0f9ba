package io.novakms.http.warmup;

import io.novakms.auth.ResponseSigner;
import io.novakms.config.KmsConfig;
import io.novakms.http.api.AppData;
import io.novakms.http.api.DirectRoutes;
import io.novakms.http.api.KeyOperations;
import io.novakms.http.guard.Bindings;
import io.novakms.http.guard.CallerPolicies;
import io.novakms.http.guard.RequestGuard;
import io.novakms.metrics.NodeMetrics;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.Tee;
import io.novakms.wiring.NodeGraph;
import io.novakms.wiring.ScratchParts;
import io.novakms.wiring.World;

/**
 * Where the node's own requests go: the code that answers apps, on {@link ScratchParts}.
 *
 * @param caller the only one that it admits, also while the gate is closed to apps
 * @param tee whose keys the caller has to name
 * @param routes answer the requests
 * @param metrics measure them, for nobody
 */
public record ScratchEntry(OwnCaller caller, Tee tee, DirectRoutes routes, NodeMetrics metrics) {
  /** A new one beside the entry of {@code node}. */
  static ScratchEntry of(NodeGraph node, World world) {
    VerifiedSecret secret = VerifiedSecret.throwawayForWarmUp(world.crypto());
    KmsConfig config = node.config();
    OwnCaller caller = new OwnCaller(world.crypto());
    ScratchParts parts = ScratchParts.of(node, world, secret, caller::find);
    RequestGuard guard =
        new RequestGuard(
            node.gate(),
            CallerPolicies.forWarmUp(secret, parts.apps(), node.peers(), parts.limits(), config),
            parts.callers(),
            parts.envelopes(),
            new Bindings(parts.envelopes(), node.clock(), config),
            new ResponseSigner(parts.tee()),
            parts.nonces(),
            parts.audit(),
            parts.metrics());
    // Only misses and conditions reach the node's own parts, and the caller causes neither.
    AppData data =
        new AppData(
            parts.store(),
            node.values(),
            parts.writes(),
            node.absent(),
            node.repair(),
            node.claims(),
            node.catchUp(),
            config);
    KeyOperations keys =
        new KeyOperations(
            node.chainFacts(), node.attested(), node.ledgers(), parts.metrics(), node.clock());
    return new ScratchEntry(
        caller,
        parts.tee(),
        new DirectRoutes(guard, data, parts.nonces(), parts.limits(), keys, parts.metrics()),
        parts.metrics());
  }
}
