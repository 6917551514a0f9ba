package io.novakms.client;

import java.net.http.HttpClient;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lends an {@link HttpClient} to exchanges, and shuts it down on request if this library built it.
 * Thread-safe.
 */
final class ClientHolder {
  private final Optional<HttpClient.Builder> builder;

  /** Null from a shutdown until the next exchange. */
  private HttpClient client;

  private int users;
  private boolean isReleased;

  /** Holds the caller's client, and never shuts it down. */
  ClientHolder(HttpClient client) {
    this.builder = Optional.empty();
    this.client = client;
  }

  /** Holds a client of its own. */
  ClientHolder(HttpClient.Builder builder) {
    this.builder = Optional.of(builder);
    this.client = builder.build();
  }

  /** Runs {@code exchange} with the client, which is built again if it was shut down. */
  <T> T lend(Function<HttpClient, T> exchange) {
    HttpClient lent = take();
    try {
      return exchange.apply(lent);
    } finally {
      giveBack();
    }
  }

  /** Shuts the client down as soon as no exchange uses it. */
  synchronized void release() {
    isReleased = builder.isPresent() && client != null;
    shutDownIfDue();
  }

  private synchronized HttpClient take() {
    if (client == null) {
      client = builder.orElseThrow().build();
    }
    users++;
    return client;
  }

  private synchronized void giveBack() {
    users--;
    shutDownIfDue();
  }

  private void shutDownIfDue() {
    if (isReleased && users == 0) {
      shutDown(client);
      Http.routesOf(client).ifPresent(Routes::release);
      client = null;
      isReleased = false;
    }
  }

  private static void shutDown(HttpClient client) {
    try {
      HttpClient.class.getMethod("shutdownNow").invoke(client);
    } catch (NoSuchMethodException e) {
      interruptSelector(client);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the HTTP client could not be shut down", e);
    }
  }

  /**
   * Ends a client before Java 21, which has no method for it. Such a client should end once it is
   * unreachable, but never does if an exchange was cancelled at the wrong moment. Its one thread
   * closes all connections when it is interrupted, and is named after the number that ends the
   * client's {@code toString()}.
   */
  private static void interruptSelector(HttpClient client) {
    String name =
        client.toString().replaceFirst(".*\\((\\d+)\\)$", "HttpClient-$1-SelectorManager");
    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(name))
        .forEach(Thread::interrupt);
  }
}
