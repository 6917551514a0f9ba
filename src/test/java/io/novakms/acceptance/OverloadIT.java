package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.testing.LocalServer;
import io.novakms.testing.RawHttp;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An app with too many requests in progress gets a delayed 429 from a real server. */
@Tag("long")
class OverloadIT {
  private static final int MAX_IN_PROGRESS = 32;
  private static final Duration DELAY = Duration.ofMillis(500);

  @AutoClose private final LocalServer relay = LocalServer.http();

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final AtomicInteger decryptions = new AtomicInteger();
  private volatile CompletableFuture<Void> mayDecrypt = CompletableFuture.completedFuture(null);

  @Test
  void refusalIsDelayedOnWildFly() {
    Map<String, String> settings =
        Map.of("CAPSULE_API_URL", relay.url().toString(), "TEE_TIMEOUT_SECONDS", "20");
    try (SingleNode node =
        SingleNode.prepare("overload", Jdks.ofThisTest(), WildFly::prepared, settings)) {
      relay.route("/", exchange -> forward(exchange, node.capsule().url())).start();
      node.server().start();
      node.register();
      node.awaitServing();
      TestApp app = node.newApp("busy");
      assertThat(prepared(app).get().status()).isEqualTo(200);
      Supplier<RawHttp.Answer> first = prepared(app);
      Supplier<RawHttp.Answer> second = prepared(app);
      List<CompletableFuture<RawHttp.Answer>> running = occupy(app);

      // The first refusal may be slow for other reasons.
      assertThat(first.get().status()).isEqualTo(429);
      long start = System.nanoTime();
      RawHttp.Answer refusal = second.get();
      Duration waited = Duration.ofNanos(System.nanoTime() - start);
      mayDecrypt.complete(null);

      assertThat(refusal.status()).isEqualTo(429);
      assertThat(refusal.body()).contains("rate_limited", "\"sealed\"");
      assertThat(refusal.headers()).containsKey("retry-after");
      assertThat(waited).isGreaterThanOrEqualTo(DELAY);
      assertThat(running).extracting(answer -> answer.join().status()).containsOnly(200);
      assertThat(prepared(app).get().status()).isEqualTo(200);
    } finally {
      mayDecrypt.complete(null);
    }
  }

  /** Starts as many requests as an app may have, and returns when all of them wait for the TEE. */
  private List<CompletableFuture<RawHttp.Answer>> occupy(TestApp app) {
    List<Supplier<RawHttp.Answer>> requests =
        Stream.generate(() -> prepared(app)).limit(MAX_IN_PROGRESS).toList();
    decryptions.set(0);
    mayDecrypt = new CompletableFuture<>();
    List<CompletableFuture<RawHttp.Answer>> running =
        requests.stream().map(request -> CompletableFuture.supplyAsync(request, threads)).toList();
    await()
        .atMost(Duration.ofSeconds(30))
        .until(decryptions::get, count -> count >= MAX_IN_PROGRESS);
    return running;
  }

  private static Supplier<RawHttp.Answer> prepared(TestApp app) {
    Map<String, String> proof = app.caller().proof(app.freshNonce());
    String body = app.caller().seal(TestApp.object().put("path", "a")).toString();
    return () -> app.send("POST", TestApp.DERIVE, proof, body).answer();
  }

  private void forward(HttpExchange exchange, URI tee) throws IOException {
    String path = exchange.getRequestURI().toString();
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (path.endsWith("/decrypt")) {
      decryptions.incrementAndGet();
      mayDecrypt.join();
    }
    RawHttp.Answer answer =
        new RawHttp(tee)
            .send(
                exchange.getRequestMethod(), path, List.of("Content-Type: application/json"), body);
    LocalServer.send(exchange, answer.status(), answer.body());
  }
}
