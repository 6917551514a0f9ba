package io.novakms.simulation;

import io.novakms.http.guard.RequestGuard;
import io.novakms.model.Permits;
import io.novakms.peer.PeerHttp;
import io.novakms.testing.NodeEntry;
import io.novakms.wiring.NodeGraph;
import io.novakms.wiring.World;
import java.time.Clock;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The HTTP entry of one node, which writes one line to the audit log for each answer to an app. */
final class Entry {
  /** The size of the pool that {@code server-config} sets on each server. */
  private static final int REQUEST_THREADS = 64;

  /** The routes that continue on virtual threads. */
  private static final Pattern DEFERRED =
      Pattern.compile("/(sync|apps/.*|kms/(data.*|batch|sign|public-key))");

  private final Permits threads;
  private final NodeEntry routes;
  private final AuditLines audit;

  /** The entry of {@code node}; {@code audit} counts what it writes to the audit log. */
  Entry(NodeGraph node, Clock clock, AuditLines audit) {
    this.threads = new Permits(REQUEST_THREADS, node.bean(World.class).scheduler());
    this.routes = new NodeEntry(node, clock);
    this.audit = audit;
  }

  /** Answers a request from the address {@code client}. */
  PeerHttp.Answer answer(String client, PeerHttp.Request request) {
    if (DEFERRED.matcher(request.url().getPath()).matches()) {
      // The request needs a thread of the server only for its dispatch.
      onServerThread(() -> null);
      return handle(client, request);
    }
    return onServerThread(() -> handle(client, request));
  }

  private <T> T onServerThread(Supplier<T> work) {
    if (!threads.tryAcquire(Duration.ofHours(1))) {
      throw new IllegalStateException("a request has waited an hour for a thread");
    }
    try {
      return work.get();
    } finally {
      threads.release();
    }
  }

  private PeerHttp.Answer handle(String client, PeerHttp.Request request) {
    int before = audit.written();
    PeerHttp.Answer answer = routes.answer(client, request);
    boolean isOfApp = request.url().getPath().startsWith("/kms/");
    boolean isKnown = answer.head().header(RequestGuard.NEXT_NONCE).isPresent();
    int lines = audit.written() - before;
    // An executed batch has a line for each operation, and only its envelope says how many it has.
    boolean isBatch =
        request.url().getPath().equals("/kms/batch") && answer.status() == PeerHttp.Head.OK;
    boolean isOpening =
        request.url().getPath().equals("/kms/channel") && answer.status() == PeerHttp.Head.OK;
    if (isOfApp && isKnown && (isBatch ? lines < 1 : lines != (isOpening ? 0 : 1))) {
      throw new IllegalStateException(
          "an answer to an app has " + lines + " lines in the audit log");
    }
    return answer;
  }

  /** Whether all memory for requests is given back. */
  boolean isIdle() {
    return routes.isIdle();
  }
}
