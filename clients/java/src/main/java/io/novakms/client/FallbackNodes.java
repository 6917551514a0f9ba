package io.novakms.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * The registry's nodes, or the configured ones for as long as the registry has never been readable.
 * Their wallets and keys come from their unsigned status, so only a pinned client may use this.
 */
final class FallbackNodes extends Nodes {
  /** How long the first call waits for the provider, and each call for a node's status. */
  private static final Duration PROMPTLY = Duration.ofSeconds(3);

  private final Nodes registry;
  private final String clusterKey;
  private final Http http;
  private final Function<Deadline, Pauses> retries;
  private final ReentrantLock looking = new ReentrantLock();
  private volatile List<Node> found = List.of();
  private volatile Deadline nextLook = Deadline.in(Duration.ZERO);
  private volatile boolean isDoubted;
  private volatile String problems = "the call's time was over";

  FallbackNodes(Nodes registry, Http http, Function<Deadline, Pauses> retries) {
    this.registry = registry;
    this.clusterKey = registry.clusterKey().orElseThrow();
    this.http = http;
    this.retries = retries;
  }

  @Override
  List<Node> now(Deadline deadline) {
    Pauses pauses = retries.apply(deadline);
    do {
      if (registry.isKnown() || lookIfDue(deadline)) {
        return registry.now(deadline);
      }
      List<Node> nodes = found;
      if (!nodes.isEmpty()) {
        return nodes;
      }
    } while (pauses.await(Duration.ZERO));
    String why = Thread.currentThread().isInterrupted() ? "the call was interrupted" : problems;
    throw new NovaKmsException.Unavailable(
        "neither the registry nor a fallback node could be read: " + why, null);
  }

  /** Returns whether the registry was readable. Other callers wait only if no node is known. */
  private boolean lookIfDue(Deadline deadline) {
    if (!isDue() || !lock(found.isEmpty() ? deadline.left() : Duration.ZERO)) {
      return false;
    }
    try {
      return isDue() && look(deadline);
    } finally {
      looking.unlock();
    }
  }

  private boolean isDue() {
    return found.isEmpty() || isDoubted || nextLook.hasPassed();
  }

  private boolean look(Deadline deadline) {
    List<String> failures = new ArrayList<>();
    Duration share = deadline.left().dividedBy(RegisteredNodes.READ_SHARE);
    try {
      // Later reads get more time, so that a provider that is merely slow wins in the end.
      boolean isRoutine = !found.isEmpty() && nextLook.hasPassed();
      registry.readUnlessKnown(Deadline.in(isRoutine ? share : promptly(share)));
      found = List.of();
      return true;
    } catch (NodeException | IllegalArgumentException e) {
      failures.add(e.getMessage());
    }
    List<Node> nodes = new ArrayList<>();
    for (URI url : fallback()) {
      try {
        nodes.add(reported(url, promptly(deadline.left().dividedBy(2L * fallback().size()))));
      } catch (NodeException | IllegalArgumentException e) {
        failures.add(url + ": " + e.getMessage());
        found.stream().filter(node -> node.url().equals(url)).forEach(nodes::add);
      }
    }
    // An interrupted search may have skipped nodes, which other callers would then not use.
    if (!Thread.currentThread().isInterrupted()) {
      problems = String.join("; ", failures);
      found = List.copyOf(nodes);
      isDoubted = false;
      nextLook = Deadline.in(RegisteredNodes.AFTER_FAILURE);
    }
    return false;
  }

  private Node reported(URI url, Duration limit) {
    JsonNode status = NodeClient.status(http, url, Deadline.in(limit));
    return new Node(url, Json.text(status, "tee_wallet"), Json.text(status, "tee_pubkey"));
  }

  private boolean lock(Duration wait) {
    try {
      return looking.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static Duration promptly(Duration share) {
    return Collections.min(List.of(share, PROMPTLY));
  }

  @Override
  void release() {
    registry.release();
  }

  @Override
  void noneAnswers() {
    isDoubted = true;
    registry.noneAnswers();
  }

  @Override
  void allRefuse(Deadline deadline) {
    isDoubted = true;
    registry.allRefuse(deadline);
  }

  @Override
  Optional<String> clusterKey() {
    return Optional.of(clusterKey);
  }

  @Override
  List<URI> fallback() {
    return registry.fallback();
  }

  @Override
  void answered() {
    registry.answered();
  }
}
