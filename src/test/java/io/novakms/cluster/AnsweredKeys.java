package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cluster.KeptCluster.Read;
import io.novakms.cluster.KeptCluster.Said;
import io.novakms.devnet.AppCallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Keys of which each write was answered with 200, and what nodes say about them. */
final class AnsweredKeys {
  private static final int AT_ONCE = 8;
  private static final Duration READ_EVERY = Duration.ofMillis(20);

  /** Fresh reads are rarer, because they also occupy the other nodes. */
  private static final Duration READ_FRESH_EVERY = Duration.ofMillis(200);

  /** A node that serves is asked less often, which leaves the processors to those that start. */
  private static final Duration AFTER_A_VALUE = Duration.ofMillis(100);

  private static final Duration WRITE_EVERY = Duration.ofMillis(100);

  private final KeptCluster cluster;
  private final List<String> keys = Collections.synchronizedList(new ArrayList<>());
  private final AtomicInteger names = new AtomicInteger();

  /** Writes as many keys to the first node. */
  AnsweredKeys(KeptCluster cluster, int count) {
    this.cluster = cluster;
    inParallel(IntStream.range(0, count).boxed().toList(), number -> write(0));
  }

  /** Returns the key that was acknowledged first. */
  String first() {
    return keys.get(0);
  }

  /** The keys whose value {@code node} does not give. */
  List<String> notReadFrom(int node, Read read) {
    List<String> missing = Collections.synchronizedList(new ArrayList<>());
    inParallel(
        List.copyOf(keys),
        key -> {
          if (cluster.askOnce(node, key, read) != Said.VALUE) {
            missing.add(key);
          }
        });
    return missing;
  }

  /**
   * Asks every node for keys while something happens to the cluster, and fails where one said 404.
   *
   * @param writing whether apps go on writing meanwhile, to every node
   */
  void during(boolean writing, Runnable change) {
    Apps apps = new Apps(writing);
    try {
      change.run();
    } finally {
      apps.end();
    }
    assertThat(apps.lies).isEmpty();
  }

  private void write(int node) {
    String key = "answered/" + names.getAndIncrement();
    cluster.write(node, key);
    keys.add(key);
  }

  private interface Step<T> {
    void take(T from);
  }

  private static <T> void inParallel(List<T> all, Step<T> step) {
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
    try {
      CompletableFuture.allOf(
              all.stream()
                  .map(one -> CompletableFuture.runAsync(() -> step.take(one), threads))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } finally {
      threads.shutdown();
    }
  }

  /** Apps at work. */
  private final class Apps {
    private final Set<String> lies = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<?>> apps = new ArrayList<>();
    private volatile boolean over;

    Apps(boolean writing) {
      for (int i = 0; i < KeptCluster.NODES; i++) {
        int node = i;
        again(READ_EVERY, () -> readAnyKey(node, Read.OWN_COPY));
        again(READ_FRESH_EVERY, () -> readAnyKey(node, Read.FRESH));
        if (writing) {
          again(WRITE_EVERY, () -> write(node));
        }
      }
    }

    private void again(Duration pace, Runnable request) {
      apps.add(
          CompletableFuture.runAsync(
              () -> {
                while (!over) {
                  try {
                    request.run();
                  } catch (AppCallException e) {
                    // A node that restarts: what was not answered is not promised.
                  }
                  LockSupport.parkNanos(pace.toNanos());
                }
              },
              threads));
    }

    private void readAnyKey(int node, Read read) {
      String key = keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
      try {
        Said said = cluster.askOnce(node, key, read);
        if (said == Said.ABSENT) {
          lies.add("node-" + node + " on " + key + ", " + read);
        } else if (said == Said.VALUE) {
          LockSupport.parkNanos(AFTER_A_VALUE.toNanos());
        }
      } catch (AppCallException e) {
        // Also where it is not the node's own: other clients do not look.
        if (e.status() == 404) {
          lies.add("server of node-" + node + " on " + key);
        }
      }
    }

    void end() {
      over = true;
      CompletableFuture.allOf(apps.toArray(CompletableFuture<?>[]::new)).join();
      threads.shutdown();
    }
  }
}
