package io.novakms.http.warmup;

import io.novakms.http.api.DirectRoutes;
import io.novakms.metrics.NodeMetrics;
import io.novakms.tee.Tee;
import io.novakms.wiring.ScratchParts;

/**
 * Where the node's own requests go: the code that answers apps, on {@link ScratchParts}.
 *
 * @param caller the only one that it admits, also while the gate is closed to apps
 * @param tee whose keys the caller has to name
 * @param routes answer the requests
 * @param metrics measure them, for nobody
 */
public record ScratchEntry(OwnCaller caller, Tee tee, DirectRoutes routes, NodeMetrics metrics) {}
