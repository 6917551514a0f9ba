package io.novakms.wiring;

import io.novakms.diagnostics.LogContext;
import jakarta.annotation.PreDestroy;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stops the parts of a node in a fixed order, which the container does not guarantee for beans.
 * Each bean registers what it has opened, so a deployment that fails halfway is cleaned up too.
 */
@NodeScoped
public final class NodeShutdown implements AutoCloseable {
  /** The time limit for handing pending records to the peers, and for closing the journal. */
  static final Duration FLUSH = Duration.ofSeconds(5);

  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  /** The parts that have to be stopped, in the order in which they stop. */
  enum Part {
    TICKS_AND_REQUESTS,
    PUSH,
    REPAIR,
    JOURNAL,
    JOURNAL_NOTE,
    FILES,
    PEER_CONNECTIONS,
    CHAIN_CONNECTIONS,
    CUSTODY,
    ROTATION,
    MASTER_SECRET,
    AUDIT,
    METRICS
  }

  private final Map<Part, Runnable> actions = new ConcurrentHashMap<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** Registers how to stop {@code part}. Stops it at once if the node has already stopped. */
  void register(Part part, Runnable action) {
    if (actions.putIfAbsent(part, action) != null) {
      throw new IllegalStateException("the node's part " + part + " was built twice");
    }
    if (isClosed.get()) {
      stop(part);
    }
  }

  /**
   * Stops ticking, closes the gate, waits for admitted requests, pushes pending records to the
   * peers, and destroys the master secret, all within a few seconds. A second call does nothing.
   */
  @Override
  @PreDestroy
  public void close() {
    if (isClosed.compareAndSet(false, true)) {
      for (Part part : Part.values()) {
        stop(part);
      }
    }
  }

  /** Only logs a failure, because the master secret must be destroyed in any case. */
  private void stop(Part part) {
    Runnable action = actions.remove(part);
    try {
      if (action != null) {
        action.run();
      }
    } catch (RuntimeException | LinkageError e) {
      LOG.log(Level.WARNING, "a part of the node did not stop cleanly", e);
    }
  }
}
