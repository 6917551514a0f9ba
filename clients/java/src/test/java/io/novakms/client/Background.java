package io.novakms.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs blocking work in a thread of its own, because the common pool may have only one. */
final class Background {
  private Background() {}

  static <T> CompletableFuture<T> call(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
        work,
        task -> {
          Thread thread = new Thread(task, "background");
          thread.setDaemon(true);
          thread.start();
        });
  }
}
