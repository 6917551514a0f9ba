package io.novakms.crypto;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs one thing on many threads at once. */
public final class Parallel {
  /** How many run at once. */
  public static final int THREADS = 8;

  private static final int ROUNDS = 200;

  private Parallel() {}

  /** The results of {@code task}, which each of the threads calls many times. */
  public static <T> List<T> results(Callable<T> task) throws Exception {
    return once(() -> rounds(task)).stream().flatMap(List::stream).toList();
  }

  /** The results of {@code task}, which all threads begin together, and call once. */
  public static <T> List<T> once(Callable<T> task) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    CyclicBarrier start = new CyclicBarrier(THREADS);
    Callable<T> together =
        () -> {
          start.await();
          return task.call();
        };
    try {
      List<T> all = new ArrayList<>();
      for (Future<T> future : threads.invokeAll(Collections.nCopies(THREADS, together))) {
        all.add(future.get());
      }
      return all;
    } finally {
      threads.shutdownNow();
    }
  }

  private static <T> List<T> rounds(Callable<T> task) throws Exception {
    List<T> results = new ArrayList<>();
    for (int i = 0; i < ROUNDS; i++) {
      results.add(task.call());
    }
    return results;
  }
}
