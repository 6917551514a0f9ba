package io.novakms.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.UrlPolicy;
import io.novakms.testing.LocalServer;
import io.novakms.testing.TestParts;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Both bounds follow from the order of events, so they hold on a machine of any speed. */
class RoundTripTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);
  private static final Duration SET_UP = Duration.ofMillis(500);
  private static final Duration LINK = Duration.ofMillis(80);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong resolvedAt = new AtomicLong();

  @Test
  void includesTheWaitForTheResponseButNotTheSetUpOfTheConnection() throws Exception {
    try (LocalServer server = distantServer();
        PeerHttp http = slowlyConnectingClient()) {
      PeerHttp.Answer answer =
          http.send(PeerHttp.Request.get(server.url("localhost")), PLENTY, head -> 100).get();
      Duration sinceResolved = Duration.ofNanos(System.nanoTime() - resolvedAt.get());

      assertThat(resolvedAt).doesNotHaveValue(0);
      assertThat(answer.roundTrip().orElseThrow()).isBetween(LINK, sinceResolved);
    }
  }

  private static LocalServer distantServer() {
    return LocalServer.http()
        .route(
            "/",
            exchange -> {
              delay(LINK);
              LocalServer.send(exchange, 200, "{}");
            })
        .start();
  }

  private PeerHttp slowlyConnectingClient() {
    HostLookup lookup =
        new HostLookup(
            new UrlPolicy(false, true),
            host -> {
              delay(SET_UP);
              resolvedAt.set(System.nanoTime());
              return List.of(InetAddress.getLoopbackAddress());
            },
            threads,
            PLENTY);
    return new PeerHttpClient(
        TestParts.outbound(Egress.DIRECT, Optional.empty()),
        new KmsConfig.Peers(PLENTY, true, Optional.empty(), PLENTY, PLENTY),
        lookup,
        threads,
        TestParts.scheduler(threads),
        1);
  }

  private static void delay(Duration latency) {
    new CompletableFuture<>().completeOnTimeout("", latency.toNanos(), TimeUnit.NANOSECONDS).join();
  }
}
