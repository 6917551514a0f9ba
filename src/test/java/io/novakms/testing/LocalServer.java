package io.novakms.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/** A test's small HTTP or HTTPS server on loopback. Add its routes, and then start it. */
public final class LocalServer implements AutoCloseable {
  private static final int NO_BODY = -1;

  private final HttpServer server;
  private ExecutorService threads = Executors.newCachedThreadPool();

  private LocalServer(HttpServer server) {
    this.server = server;
  }

  /** Returns an HTTP server on a free port. */
  public static LocalServer http() {
    return http(0);
  }

  /** Returns an HTTP server on {@code port}. */
  public static LocalServer http(int port) {
    try {
      return new LocalServer(HttpServer.create(loopback(port), 0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns an HTTPS server on a free port, with the certificate of {@code tls}. */
  public static LocalServer https(SSLContext tls) {
    try {
      HttpsServer server = HttpsServer.create(loopback(0), 0);
      server.setHttpsConfigurator(new HttpsConfigurator(tls));
      return new LocalServer(server);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Passes the requests whose path begins with {@code path} to {@code handler}. */
  public LocalServer route(String path, HttpHandler handler) {
    server.createContext(path, handler);
    return this;
  }

  /** Gives the same response to all requests whose path begins with {@code path}. */
  public LocalServer route(String path, int status, String body) {
    return route(path, exchange -> send(exchange, status, body));
  }

  /** Handles at most {@code count} requests at once. The default is no limit. */
  public LocalServer withThreads(int count) {
    threads = Executors.newFixedThreadPool(count);
    return this;
  }

  /** Begins to serve. */
  public LocalServer start() {
    server.setExecutor(threads);
    server.start();
    return this;
  }

  /** Returns the port on which it listens. */
  public int port() {
    return server.getAddress().getPort();
  }

  /** Returns its URL at 127.0.0.1, without a path. */
  public URI url() {
    return url("127.0.0.1");
  }

  /** Returns its URL under a name that its certificate has. */
  public URI url(String host) {
    return URI.create(
        (server instanceof HttpsServer ? "https://" : "http://") + host + ":" + port());
  }

  /** Sends a response with a body in UTF-8, and ends the exchange. */
  public static void send(HttpExchange exchange, int status, String body) throws IOException {
    send(exchange, status, body.getBytes(StandardCharsets.UTF_8));
  }

  /** Sends a response, and ends the exchange. */
  public static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length == 0 ? NO_BODY : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Closes its port and connections at once, and interrupts its handlers. */
  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
