package io.novakms.peer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** What went wrong in a chain of futures. */
public final class Failures {
  private Failures() {}

  /** Returns the future of {@code start}, or a failed future if {@code start} throws. */
  public static <T> CompletableFuture<T> caught(Supplier<CompletableFuture<T>> start) {
    try {
      return start.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Completes {@code future} with {@code result}, or with {@code failure} unless that is null. */
  public static <T> void pass(CompletableFuture<T> future, T result, Throwable failure) {
    if (failure == null) {
      future.complete(result);
    } else {
      future.completeExceptionally(failure);
    }
  }

  /** {@code failure} without the wrappers that futures put around it. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
