package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.OwnThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that asks a server for a key, over and over, while the server starts, stops or takes
 * another application. To no answer, 403 and 503 it comes back later; a 404 it takes for the word
 * that the key does not exist, also where the server says it, and a wallet is lost.
 */
final class Polling {
  private static final Duration PACE = Duration.ofMillis(10);

  private Polling() {}

  /** Does it, and fails where the client saw a 404 meanwhile. */
  static void during(SingleNode node, Runnable change) {
    URI key = URI.create(node.server().url() + "/kms/data/wallet");
    Set<Integer> seen = ConcurrentHashMap.newKeySet();
    AtomicBoolean over = new AtomicBoolean();
    CompletableFuture<Void> client =
        CompletableFuture.runAsync(
            () -> {
              int status = 0;
              do {
                boolean mayAnswer = status != 0 || listens(key);
                status = mayAnswer ? node.get(key).map(HttpResponse::statusCode).orElse(0) : 0;
                seen.add(status);
                LockSupport.parkNanos(PACE.toNanos());
              } while (!over.get());
            },
            OwnThread.EXECUTOR);
    try {
      change.run();
    } finally {
      over.set(true);
      client.join();
    }
    assertThat(seen).isNotEmpty().doesNotContain(404);
  }

  /** Costs a small part of what an HTTPS client spends on a port that is closed. */
  private static boolean listens(URI server) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
