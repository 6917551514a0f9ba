package io.novakms.simulation;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The delays and passing errors of a machine's disk, for its data directory and the files beside
 * its keystore. Patterns match a verb and a file's name, such as {@code sync positions}. A
 * directory's name is a dot, and the names of the files beside the keystore begin with {@code
 * keystore}.
 */
final class DiskDelays {
  private static final Duration FOREVER = Duration.ofDays(3650);

  private final ThreadLocal<Boolean> isDiskThread = ThreadLocal.withInitial(() -> false);
  private boolean isDeploying;
  private String pattern = "";
  private Duration delay = Duration.ZERO;
  private BooleanSupplier fails = () -> false;
  private CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Makes each matching operation take {@code time}. Replaces an earlier fault. */
  void slow(String operations, Duration time) {
    end();
    pattern = operations;
    delay = time;
  }

  /** Makes each matching operation block until {@link #end}. Replaces an earlier fault. */
  void hang(String operations) {
    slow(operations, FOREVER);
  }

  /** Makes a matching operation fail, without effect, if {@code when} says so. */
  void fail(String operations, BooleanSupplier when) {
    slow(operations, Duration.ZERO);
    fails = when;
  }

  /** Ends the fault. The operations that it has delayed take effect now. */
  void end() {
    pattern = "";
    fails = () -> false;
    ended.complete(null);
    ended = new CompletableFuture<>();
  }

  /** Builds a node. That happens outside of virtual time, so its disk takes none meanwhile. */
  <T> T deploy(Supplier<T> node) {
    isDeploying = true;
    try {
      return node.get();
    } finally {
      isDeploying = false;
    }
  }

  /** Returns the only threads of {@code process} that may touch a file. */
  Executor threads(Process process) {
    return task -> {
      if (isDeploying) {
        runAsDiskThread(task);
      } else {
        process.execute(() -> runAsDiskThread(task));
      }
    };
  }

  private void runAsDiskThread(Runnable task) {
    isDiskThread.set(true);
    try {
      task.run();
    } finally {
      isDiskThread.set(false);
    }
  }

  /** Blocks the calling thread of {@code process}. As in a kernel, no interrupt ends the wait. */
  void before(Process process, String verb, String name) throws IOException {
    if (!isDiskThread.get()) {
      throw new AssertionError(verb + " " + name + " ran outside the disk's threads");
    }
    if (isDeploying || pattern.isEmpty() || !(verb + " " + name).matches(pattern)) {
      return;
    }
    if (fails.getAsBoolean()) {
      throw new IOException("Input/output error");
    }
    CompletableFuture<Void> end = ended;
    boolean wasInterrupted = false;
    boolean isOver = false;
    while (!isOver) {
      try {
        process.await(end, delay);
        isOver = true;
      } catch (TimeoutException | ExecutionException e) {
        isOver = true;
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
