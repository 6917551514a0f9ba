package io.novakms.http.exchange;

import io.novakms.auth.BusyException;
import io.novakms.auth.RateLimitedException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Bodies that a thread waits for: on Payara, where a request that is dispatched again runs beside
 * the end of its first dispatch, which recycles it. So that slow clients never hold all threads, a
 * bounded number waits at once, with a share for each client, and none longer than its time. At an
 * address that is everybody's, the one that is waited for since longest is ended to make room for
 * the next. Safe for use by many threads.
 */
final class AwaitedBodies {
  /** Of the 64 threads for requests that {@code server-config} sets. */
  private static final int MOST = 40;

  private static final int MOST_OF_CLIENT = 24;
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** What a thread needs at most to leave after its connection was ended. */
  private static final Duration LEAVING = Duration.ofSeconds(1);

  // Guarded by the lock of this object. The exchanges of a client are in the order of their coming.
  private final Map<Object, Set<Exchange>> ofClients = new HashMap<>();
  private int all;

  /**
   * Reads the body of {@code exchange}, and returns when all of it is here, or it has failed.
   *
   * @param isShared whether {@code client} is an address that is everybody's
   * @return whether that was in its {@code time}, and before others needed the thread; else the
   *     connection is ended
   * @throws RateLimitedException where too many of {@code client} are waited for; nothing was read
   * @throws BusyException likewise, of all
   */
  boolean read(Exchange exchange, InputStream in, Object client, boolean isShared, Duration time) {
    // At a shared address, the slowest body ends if the next one finds no thread.
    Optional<Exchange> slowest = isShared ? inTheWay(client) : Optional.empty();
    if (slowest.isPresent()) {
      slowest.get().cut();
      awaitRoom(client);
    }
    enter(exchange, client);
    CompletableFuture<Void> read = new CompletableFuture<>();
    CompletableFuture<Boolean> inTime =
        read.orTimeout(time.toMillis(), TimeUnit.MILLISECONDS)
            .handle(
                (done, failure) -> {
                  if (failure != null) {
                    exchange.cut();
                  }
                  return failure == null;
                });
    try {
      exchange.body().readAll(in);
    } catch (IOException e) {
      exchange.body().failed();
    } finally {
      leave(exchange, client);
      read.complete(null);
    }
    return inTime.join() && !exchange.hasEnded();
  }

  private synchronized Optional<Exchange> inTheWay(Object client) {
    return isFull(client)
        ? ofClients.getOrDefault(client, Set.of()).stream().filter(e -> !e.hasEnded()).findFirst()
        : Optional.empty();
  }

  private synchronized void awaitRoom(Object client) {
    long end = System.nanoTime() + LEAVING.toNanos();
    try {
      for (long left = LEAVING.toMillis(); left > 0 && isFull(client); ) {
        wait(left);
        left = Duration.ofNanos(end - System.nanoTime()).toMillis();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isFull(Object client) {
    return all >= MOST || ofClients.getOrDefault(client, Set.of()).size() >= MOST_OF_CLIENT;
  }

  private synchronized void enter(Exchange exchange, Object client) {
    if (ofClients.getOrDefault(client, Set.of()).size() >= MOST_OF_CLIENT) {
      throw new RateLimitedException(
          "too many of your request bodies are still being uploaded", RETRY_AFTER);
    }
    if (all >= MOST) {
      throw new BusyException("too many request bodies are still being uploaded", RETRY_AFTER);
    }
    all++;
    ofClients.computeIfAbsent(client, any -> new LinkedHashSet<>()).add(exchange);
  }

  private synchronized void leave(Exchange exchange, Object client) {
    all--;
    Set<Exchange> mine = ofClients.get(client);
    mine.remove(exchange);
    if (mine.isEmpty()) {
      ofClients.remove(client);
    }
    notifyAll();
  }
}
