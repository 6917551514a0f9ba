package io.novakms.http.exchange;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * One request and its answer, from the first look at the request until the answer has left or the
 * connection has ended. What it holds is given back once, at whichever end comes first: a server
 * need not tell of each. Safe for use by many threads.
 */
final class Exchange {
  private static final String ATTRIBUTE = "io.novakms.http.exchange";

  private final HttpServletRequest request;
  private final MemoryBudget.Reservation memory;
  private final RequestBody body;
  private final AtomicBoolean ended = new AtomicBoolean();

  /** The connection, and a deferred route while it runs. */
  private final AtomicInteger memoryUsers = new AtomicInteger(1);

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private volatile Optional<Deferral> deferral = Optional.empty();

  /** The exchange that begins with {@code request}. */
  Exchange(HttpServletRequest request, MemoryBudget.Reservation memory, RequestBody body) {
    this.request = request;
    this.memory = memory;
    this.body = body;
    request.setAttribute(ATTRIBUTE, this);
  }

  /** The exchange that {@code request} belongs to; empty where this is its first dispatch. */
  static Optional<Exchange> of(ServletRequest request) {
    return Optional.ofNullable((Exchange) request.getAttribute(ATTRIBUTE));
  }

  /** The body, as far as it has arrived. */
  RequestBody body() {
    return body;
  }

  /** What this exchange has reserved. */
  MemoryBudget.Reservation memory() {
    return memory;
  }

  void defer(Deferral route) {
    deferral = Optional.of(route);
  }

  Optional<Deferral> deferral() {
    return deferral;
  }

  /** Keeps the memory reserved until {@link #releaseMemory}, even if the client leaves. */
  void retainMemory() {
    memoryUsers.incrementAndGet();
  }

  void releaseMemory() {
    if (memoryUsers.decrementAndGet() == 0) {
      memory.close();
      released.complete(null);
    }
  }

  /** Completes once the response has left or the connection has ended, and no route runs. */
  CompletableFuture<Void> released() {
    return released;
  }

  /** Ends the connection, since its client is too slow, and gives back what is held. */
  void cut() {
    if (end()) {
      Connections.end(request);
    }
  }

  /** Returns the {@linkplain Connections#abortCheck check} of this exchange's connection. */
  BooleanSupplier abortCheck() {
    return Connections.abortCheck(request);
  }

  /** Lets no more of the answer than {@code bytes} wait outside of this exchange's memory. */
  void queueAtMost(int bytes) {
    Connections.queueAtMost(bytes, request);
  }

  /** Returns the {@linkplain Connections#completer executor} of this asynchronous exchange. */
  Executor completer() {
    return Connections.completer(request);
  }

  /** Ends the connection after the answer: what is left of the body is not read. */
  void endConnection() {
    Connections.end(request);
  }

  /** Whether what was held is given back. */
  boolean hasEnded() {
    return ended.get();
  }

  /** Gives back what is held. Only the first call does, and returns true. */
  boolean end() {
    boolean first = ended.compareAndSet(false, true);
    if (first) {
      releaseMemory();
    }
    return first;
  }
}
