package io.novakms.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Makes many similar calls to a cluster, a few at a time. */
public final class SideBySide {
  /** A node handles 32 requests of one app at once, and the app's instances need some too. */
  static final int MAX_CALLS = 8;

  private SideBySide() {}

  /**
   * Calls {@code call} once for each item, on several threads. The first call runs alone, so that
   * only one opens a channel or meets a refusal of the caller.
   *
   * @throws RuntimeException the failure of a call, once the calls in progress have ended. No
   *     further call starts after a failure
   */
  public static <T> void forEach(List<T> items, Consumer<T> call) {
    items.stream().findFirst().ifPresent(call);
    AtomicInteger next = new AtomicInteger(1);
    List<CompletableFuture<Void>> workers = new ArrayList<>();
    for (int i = 0; i < Math.min(MAX_CALLS, items.size() - 1); i++) {
      workers.add(
          CompletableFuture.runAsync(
              () -> work(items, next, call), task -> new Thread(task).start()));
    }
    try {
      CompletableFuture.allOf(workers.toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }

  private static <T> void work(List<T> items, AtomicInteger next, Consumer<T> call) {
    try {
      for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
        call.accept(items.get(i));
      }
    } finally {
      next.set(items.size());
    }
  }
}
