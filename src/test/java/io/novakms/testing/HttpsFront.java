package io.novakms.testing;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.devnet.CertificateAuthority;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/** An HTTPS server on loopback whose responses a test computes, usually by forwarding. */
public final class HttpsFront implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final Set<String> OF_CONNECTION =
      Set.of("host", "connection", "content-length", "transfer-encoding", "keep-alive", "date");
  private static final OkHttpClient HTTP =
      new OkHttpClient.Builder().readTimeout(Duration.ofMinutes(1)).build();

  private final LocalServer server;

  /** A request, whose header names are in lower case. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Call(String method, String target, Map<String, String> headers, byte[] body) {
    /** Sends this request to the plain HTTP server at {@code base}. */
    public Reply forwardTo(URI base) {
      Request.Builder request =
          new Request.Builder()
              .url(base + target)
              .method(method, method.equals("GET") ? null : RequestBody.create(body, null));
      headers.forEach(request::header);
      try (Response response = HTTP.newCall(request.build()).execute()) {
        return new Reply(
            response.code(), passedOn(response.headers().toMultimap()), response.body().bytes());
      } catch (IOException e) {
        return new Reply(502, Map.of(), new byte[0]);
      }
    }
  }

  /** A response. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Reply(int status, Map<String, String> headers, byte[] body) {}

  /** Starts serving with a certificate of {@code authority}. */
  public HttpsFront(CertificateAuthority authority, Function<Call, Reply> handler)
      throws IOException {
    Instant end = Instant.now().plus(Duration.ofDays(1));
    server =
        LocalServer.https(authority.servingContext(HOST, end))
            .route("/", exchange -> serve(exchange, handler))
            .start();
  }

  /** Returns its URL. */
  public URI url() {
    return server.url(HOST);
  }

  @Override
  public void close() {
    server.close();
  }

  private static void serve(HttpExchange exchange, Function<Call, Reply> handler)
      throws IOException {
    try (exchange) {
      Reply reply =
          handler.apply(
              new Call(
                  exchange.getRequestMethod(),
                  exchange.getRequestURI().toString(),
                  passedOn(exchange.getRequestHeaders()),
                  exchange.getRequestBody().readAllBytes()));
      reply.headers().forEach(exchange.getResponseHeaders()::set);
      LocalServer.send(exchange, reply.status(), reply.body());
    }
  }

  private static Map<String, String> passedOn(Map<String, List<String>> headers) {
    Map<String, String> kept = new TreeMap<>();
    headers.forEach((name, values) -> kept.put(name.toLowerCase(Locale.ROOT), values.get(0)));
    kept.keySet().removeAll(OF_CONNECTION);
    return kept;
  }
}
