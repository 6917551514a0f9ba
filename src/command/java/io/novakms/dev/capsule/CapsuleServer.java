package io.novakms.dev.capsule;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.novakms.crypto.JsonMappers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * HTTP as Capsule speaks it: calls that take JSON, whatever its content type, with a body of 10 MiB
 * at most.
 */
public final class CapsuleServer implements AutoCloseable {
  /** The longest body that it takes. */
  static final int MAX_BODY_BYTES = 10 << 20;

  private static final int THREADS = 8;
  private static final String CONTENT_TYPE = "Content-Type";
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final ObjectMapper JSON =
      JsonMappers.builder(JsonMappers.factory())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  static {
    // Without it each answer waits 40 ms for the acknowledgement of its own headers. Read once, by
    // the first server that the JVM makes.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final HttpServer server;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          THREADS, Thread.ofPlatform().name("capsule-emulator").daemon().factory());

  private final ListenAddress address;
  private final Map<String, Route> routes = new ConcurrentHashMap<>();
  private volatile Function<String, Response> otherwise =
      path -> Response.text(404, "no such call");

  private record Route(String method, Function<byte[], Response> handler) {}

  /** Listens on {@code port}, 0 for a free one; it answers once it is started. */
  public CapsuleServer(ListenAddress address, int port) throws IOException {
    this.server = HttpServer.create(new InetSocketAddress(address.address(), port), 0);
    this.address = address;
  }

  /** Begins to answer. */
  public void start() {
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  /** Where it listens. */
  public URI url() {
    return address.url(server.getAddress().getPort());
  }

  /** Stops at once. */
  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  /** Answers one call with JSON. */
  public void json(String method, String path, Answerer<JsonNode> answerer) {
    route(method, path, "application/json", json -> JSON.writeValueAsBytes(answerer.answer(json)));
  }

  /** Answers one call with a body of {@code type}. */
  void route(String method, String path, String type, Answerer<byte[]> answerer) {
    serve(method, path, body -> answer(body, type, answerer));
  }

  /** Answers one call with a response that the handler chooses, or with 400 if it throws. */
  void serve(String method, String path, Function<byte[], Response> handler) {
    routes.put(path, new Route(method, handler));
  }

  /** Answers every path that has no route with {@code response}, instead of 404. */
  void otherwise(Function<String, Response> response) {
    otherwise = response;
  }

  /**
   * Parses a request body.
   *
   * @throws IllegalArgumentException if it is not JSON
   */
  static JsonNode parse(byte[] body) {
    try {
      return JSON.readTree(JsonMappers.strictUtf8(new ByteArrayInputStream(body)));
    } catch (JacksonException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Response response = respond(exchange);
      response.headers().forEach(exchange.getResponseHeaders()::set);
      exchange.sendResponseHeaders(response.status(), response.body().length);
      exchange.getResponseBody().write(response.body());
    }
  }

  private Response respond(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    if (body.length > MAX_BODY_BYTES) {
      // Else the rest would stand in the way of the answer.
      exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
      return Response.text(413, "a body must have at most " + MAX_BODY_BYTES + " bytes");
    }
    String path = exchange.getRequestURI().getRawPath();
    Route route = routes.get(path);
    if (route == null) {
      return otherwise.apply(path);
    }
    if (!exchange.getRequestMethod().equals(route.method())) {
      return Response.text(405, "this call requires the method " + route.method());
    }
    try {
      return route.handler().apply(body);
    } catch (RuntimeException e) {
      // The one place where all that web3j and the JDK may throw at bad input ends up.
      return Response.text(400, String.valueOf(e.getMessage()));
    }
  }

  private static Response answer(byte[] body, String type, Answerer<byte[]> answerer) {
    try {
      return new Response(200, Map.of(CONTENT_TYPE, type), answerer.answer(parse(body)));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** A complete response. */
  record Response(int status, Map<String, String> headers, byte[] body) {
    static Response json(int status, JsonNode json) {
      return of(status, "application/json", json.toString());
    }

    static Response text(int status, String text) {
      return of(status, TEXT, text);
    }

    private static Response of(int status, String type, String body) {
      return new Response(
          status, Map.of(CONTENT_TYPE, type), body.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the runtime's response to a failure that may pass. */
    static Response unavailable(String text) {
      return new Response(
          503,
          Map.of(CONTENT_TYPE, TEXT, "Retry-After", "10"),
          text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Answers one call. */
  @FunctionalInterface
  public interface Answerer<T> {
    /** Returns the response to {@code request}. */
    T answer(JsonNode request) throws IOException, GeneralSecurityException;
  }
}
