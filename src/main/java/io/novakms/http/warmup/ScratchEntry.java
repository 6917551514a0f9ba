package io.novakms.http.warmup;

import io.novakms.config.KmsConfig;
import io.novakms.http.api.AppData;
import io.novakms.http.api.DirectRoutes;
import io.novakms.http.guard.Bindings;
import io.novakms.http.guard.CallerPolicies;
import io.novakms.http.guard.RequestGuard;
import io.novakms.metrics.NodeMetrics;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncService;
import io.novakms.wiring.NodeGraph;
import io.novakms.wiring.ScratchParts;
import io.novakms.wiring.World;
import java.util.Map;

/**
 * Where the node's own requests go: the code that answers apps, on {@link ScratchParts}.
 *
 * @param caller the only one that it admits, also while the gate is closed to apps
 * @param routes answer the requests
 * @param metrics measure them, for nobody
 */
public record ScratchEntry(OwnCaller caller, DirectRoutes routes, NodeMetrics metrics) {
  /** A new one beside the entry of {@code node}, whose secret is {@code secret}. */
  static ScratchEntry of(NodeGraph node, World world, VerifiedSecret secret) {
    KmsConfig config = node.config();
    OwnCaller caller = new OwnCaller(world.crypto());
    ScratchParts parts = ScratchParts.of(node, world, secret, caller::find);
    RequestGuard guard =
        new RequestGuard(
            node.gate(),
            CallerPolicies.whileClosedToApps(parts.apps(), node.peers(), parts.limits(), config),
            parts.callers(),
            parts.envelopes(),
            new Bindings(parts.envelopes(), node.clock(), config),
            node.signer(),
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
    SyncService noSync = new SyncService(Map.of());
    return new ScratchEntry(
        caller,
        new DirectRoutes(guard, data, noSync, parts.nonces(), parts.limits(), parts.metrics()),
        parts.metrics());
  }
}
