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
      client.shutdownNow();
      Http.routesOf(client).ifPresent(Routes::release);
      client = null;
      isReleased = false;
    }
  }
}
