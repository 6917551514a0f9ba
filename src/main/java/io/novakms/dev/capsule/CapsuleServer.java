package io.novakms.dev.capsule;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * HTTP on the loopback interface as Capsule speaks it: calls that take JSON, whatever its content
 * type, with a body of 10 MiB at most.
 */
final class CapsuleServer implements AutoCloseable {
  /** The longest body that it takes. */
  static final int MAX_BODY_BYTES = 10 << 20;

  private static final int THREADS = 8;
  private static final ObjectMapper JSON =
      new ObjectMapper(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  static {
    // Without it each answer waits 40 ms for the acknowledgement of its own headers. Read once, by
    // the first server that the JVM makes.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final HttpServer server;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, CapsuleServer::daemon);

  private CapsuleServer(HttpServer server) {
    this.server = server;
  }

  /** Listens on {@code port}, 0 for a free one; it answers once it is started. */
  static CapsuleServer bind(int port) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    return new CapsuleServer(HttpServer.create(address, 0));
  }

  /** Begins to answer. */
  void start() {
    server.setExecutor(threads);
    server.start();
  }

  /** Where it listens. */
  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** Stops at once. */
  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  /** Answers one call with JSON. */
  void json(String method, String path, Answerer<JsonNode> answerer) {
    route(
        method,
        path,
        "application/json",
        request -> JSON.writeValueAsBytes(answerer.answer(request)));
  }

  /** Answers one call with a body of {@code type}. */
  void route(String method, String path, String type, Answerer<byte[]> answerer) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            if (!exchange.getRequestURI().getPath().equals(path)) {
              refuse(exchange, 404, "no such call");
            } else if (!exchange.getRequestMethod().equals(method)) {
              refuse(exchange, 405, "this call is made with " + method);
            } else {
              answer(exchange, type, answerer);
            }
          }
        });
  }

  private static void answer(HttpExchange exchange, String type, Answerer<byte[]> answerer)
      throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    if (body.length > MAX_BODY_BYTES) {
      // Else the rest would stand in the way of the answer.
      exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
      refuse(exchange, 413, "a body has at most " + MAX_BODY_BYTES + " bytes");
      return;
    }
    byte[] answer;
    try {
      answer = answerer.answer(JSON.readTree(body));
    } catch (JsonProcessingException | GeneralSecurityException | RuntimeException e) {
      // The one place where all that web3j and the JDK may throw at bad input ends up.
      refuse(exchange, 400, String.valueOf(e.getMessage()));
      return;
    }
    send(exchange, 200, type, answer);
  }

  private static void refuse(HttpExchange exchange, int status, String why) throws IOException {
    send(exchange, status, "application/json", JSON.writeValueAsBytes(Map.of("error", why)));
  }

  private static void send(HttpExchange exchange, int status, String type, byte[] body)
      throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "capsule-emulator");
    thread.setDaemon(true);
    return thread;
  }

  /** Answers one call. */
  @FunctionalInterface
  interface Answerer<T> {
    T answer(JsonNode request) throws IOException, GeneralSecurityException;
  }
}
