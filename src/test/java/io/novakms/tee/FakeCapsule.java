package io.novakms.tee;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/** A Capsule API that answers each call as a test tells it to, true or not. */
final class FakeCapsule implements AutoCloseable {
  private final Map<String, Answer> answers = new ConcurrentHashMap<>();
  private final Map<String, AtomicInteger> calls = new ConcurrentHashMap<>();
  private final LocalServer server;

  FakeCapsule() {
    server = LocalServer.http().route("/", this::handle).start();
  }

  /** Does with one exchange whatever it wants. */
  @FunctionalInterface
  interface Answer {
    void to(HttpExchange exchange) throws IOException;
  }

  /** Answers {@code path} with status 200 and {@code json}. */
  void answer(String path, JsonNode json) {
    answer(path, 200, json.toString());
  }

  /** Answers {@code path} with {@code status} and {@code body}. */
  void answer(String path, int status, String body) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    answer(path, exchange -> LocalServer.send(exchange, status, bytes));
  }

  void answer(String path, Answer answer) {
    answers.put(path, answer);
  }

  /** How often {@code path} was called. */
  int calls(String path) {
    return calls.getOrDefault(path, new AtomicInteger()).get();
  }

  URI url() {
    return server.url();
  }

  @Override
  public void close() {
    server.close();
  }

  private void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    calls.computeIfAbsent(path, p -> new AtomicInteger()).incrementAndGet();
    exchange.getRequestBody().readAllBytes();
    try (exchange) {
      answers.getOrDefault(path, e -> e.sendResponseHeaders(404, -1)).to(exchange);
    }
  }
}
