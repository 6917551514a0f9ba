package io.novakms.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/** An HTTP server on a free port of loopback, which handles requests concurrently. */
final class LocalServer implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** A handler that returns the body of a 200. */
  interface Responder {
    String respond(HttpExchange exchange) throws IOException;
  }

  private LocalServer(HttpServer server) {
    this.server = server;
    server.setExecutor(threads);
    server.start();
  }

  /** Starts a server that answers 404 until it has a {@link #route}. */
  static LocalServer http() {
    try {
      return new LocalServer(HttpServer.create(new InetSocketAddress(HOST, 0), 0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** As {@link #http}, with the certificate of {@code tls}. */
  static LocalServer https(SSLContext tls) throws IOException {
    HttpsServer server = HttpsServer.create(new InetSocketAddress(HOST, 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    return new LocalServer(server);
  }

  /** Starts a server that answers every request with 200. */
  static LocalServer answering(Responder responder) {
    return http().route("/", exchange -> send(exchange, 200, responder.respond(exchange)));
  }

  /** Gives {@code handler} the requests whose path starts with {@code prefix}. */
  LocalServer route(String prefix, HttpHandler handler) {
    server.createContext(prefix, handler);
    return this;
  }

  /** Returns the URL, without a trailing slash. */
  URI url() {
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return URI.create(scheme + "://" + HOST + ":" + server.getAddress().getPort());
  }

  /** Sends the response in UTF-8, and ends the exchange. */
  static void send(HttpExchange exchange, int status, String body) throws IOException {
    send(exchange, status, body.getBytes(StandardCharsets.UTF_8));
  }

  /** Sends the response, and ends the exchange. */
  static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
  }
}
