package io.novakms.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * The attempts of one round of a call, which overlap if a node is slow to answer a read. An attempt
 * runs in the caller's thread, unless it starts early. The first one that ends the call or receives
 * a large response stops the others. Times are in seconds.
 */
final class Race implements AutoCloseable {
  /** The longest wait for a node that neither gets nor sends much. */
  private static final double PATIENCE = 10;

  private static final double POLL = 0.02;
  private static final double NANOS = 1e9;
  private static final int LARGE_RESPONSE_BYTES = 32_000;
  private static final double RESPONSE_BYTES_A_SECOND = 64_000;

  private final List<Node> nodes;
  private final Lane lane;
  private final Deadline deadline;
  private final DoubleSupplier clock;
  private final Executor threads;
  private final Function<Attempt, JsonNode> ask;
  private final List<Attempt> attempts = new ArrayList<>();
  private Optional<NodeChoice> choice;
  private double dueAt;
  private boolean hasOverlapped;

  /**
   * Starts nothing yet.
   *
   * @param choice says when an attempt starts early; without it, none does
   */
  Race(
      List<Node> nodes,
      Lane lane,
      Deadline deadline,
      Optional<NodeChoice> choice,
      DoubleSupplier clock,
      Executor threads,
      Function<Attempt, JsonNode> ask) {
    this.nodes = nodes;
    this.lane = lane;
    this.deadline = deadline;
    this.choice = choice;
    this.clock = clock;
    this.threads = threads;
    this.ask = ask;
  }

  /** Returns the attempt at a node. The caller must have the outcomes at all earlier nodes. */
  synchronized Attempt at(int position) {
    if (position == attempts.size()) {
      attempts.add(new Attempt(position));
      dueAt = Double.NaN;
    }
    return attempts.get(position);
  }

  /** Returns whether an attempt has started early. */
  synchronized boolean hasOverlapped() {
    return hasOverlapped;
  }

  /** Stops the attempts that are still running. */
  @Override
  public synchronized void close() {
    choice = Optional.empty();
    attempts.forEach(attempt -> attempt.isOvertaken = true);
  }

  /** Starts the next attempt if it is due, and returns the time until the next check. */
  private synchronized double advance() {
    double wait = PATIENCE;
    if (choice.isPresent() && attempts.size() < nodes.size()) {
      // From the first wait on, because a new JVM needs long to prepare its first request.
      if (Double.isNaN(dueAt)) {
        dueAt = choice.get().earlyAttemptAt(nodes.get(attempts.size() - 1), lane);
      }
      wait = choice.get().takeEarlyAttempt(dueAt);
    }
    if (wait == 0) {
      hasOverlapped = true;
      Attempt next = at(attempts.size());
      next.early = CompletableFuture.supplyAsync(next::runEarly, threads);
    }
    return hasOverlapped ? POLL : wait;
  }

  private synchronized void lead(Attempt leader) {
    if (!leader.isOvertaken) {
      choice = Optional.empty();
      attempts.forEach(attempt -> attempt.isOvertaken = attempt != leader);
    }
  }

  private static Duration duration(double seconds) {
    return Duration.ofNanos((long) Math.ceil(Math.max(seconds, 0) * NANOS));
  }

  /** One attempt and its time limit, which grows while a response arrives. */
  final class Attempt implements TimeLimit {
    private final int position;
    private final double start = clock.getAsDouble();
    private final double maxGrowth;
    private final AtomicLong bytes = new AtomicLong();
    private volatile double share;
    private volatile boolean isOvertaken;
    private volatile CompletableFuture<JsonNode> early;

    private Attempt(int position) {
      this.position = position;
      double left = deadline.left().toNanos() / NANOS;
      share = Math.min(left / (nodes.size() - position), PATIENCE);
      // An endless response must leave time for the other nodes.
      maxGrowth = (left - share) / (isLast() ? 1 : 2);
    }

    Node node() {
      return nodes.get(position);
    }

    boolean isFirst() {
      return position == 0;
    }

    boolean isLast() {
      return position == nodes.size() - 1;
    }

    boolean isOvertaken() {
      return isOvertaken;
    }

    double elapsed() {
      return clock.getAsDouble() - start;
    }

    double share() {
      return share;
    }

    void extend(double seconds) {
      share += seconds;
    }

    /** Returns a limit for a further question to the node, after this attempt has ended. */
    Deadline afterwards() {
      return Deadline.in(duration(Math.min(deadline.left().toNanos() / NANOS / 2, PATIENCE)));
    }

    /**
     * Runs the attempt, or waits for it if it has started early.
     *
     * @throws NodeException if it fails
     */
    JsonNode response() {
      if (early == null) {
        return ask.apply(this);
      }
      while (true) {
        try {
          return early.get(duration(advance()).toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          if (deadline.hasPassed()) {
            throw NodeException.noAnswer("no response in time", e);
          }
        } catch (ExecutionException e) {
          throw e.getCause() instanceof RuntimeException failure
              ? failure
              : new IllegalStateException("an attempt failed", e.getCause());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw NodeException.noAnswer("interrupted", e);
        }
      }
    }

    @Override
    public Duration nextWait() {
      double growth = Math.min(bytes.get() / RESPONSE_BYTES_A_SECOND, maxGrowth);
      double left =
          Math.min(
              start + share + growth - clock.getAsDouble(), deadline.nextWait().toNanos() / NANOS);
      return duration(isOvertaken || left <= 0 ? 0 : Math.min(left, advance()));
    }

    @Override
    public void received(int count) {
      if (bytes.addAndGet(count) >= LARGE_RESPONSE_BYTES) {
        lead(this);
      }
    }

    private JsonNode runEarly() {
      try {
        JsonNode response = ask.apply(this);
        lead(this);
        return response;
      } catch (NodeException e) {
        if (Failures.endsRead(node(), e)) {
          lead(this);
        }
        throw e;
      }
    }
  }
}
