package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.Devnet;
import io.novakms.testing.Payments;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Budgets on a cluster of three real servers. */
interface BudgetsContract {
  /** Returns the cluster. */
  Devnet devnet();

  @Test
  default void ofNinetyPaymentsThatRaceAtThreeNodesExactlyThoseThatFitAreSigned() {
    Payments agent = new Payments("agent", 25_000, 86_400);
    List<AppClient> clients = Clusters.clients(devnet(), devnet().addApp("payer")).subList(0, 3);
    // Other tests restart nodes, which take part again only after they have caught up.
    Awaitility.await()
        .atMost(Clusters.DEADLINE)
        .ignoreExceptionsInstanceOf(AppCallException.class)
        .until(() -> clients.stream().allMatch(client -> used(client, agent) == 0));
    ExecutorService threads = Executors.newFixedThreadPool(90);
    try {
      // Opens the connections first. Otherwise TLS handshakes would spread the payments out.
      race(clients, new Payments("rehearsal", 25_000, 86_400), threads);

      assertThat(race(clients, agent, threads))
          .isEqualTo(Map.of("charged 1000", 25L, "budget_exceeded", 65L));
    } finally {
      threads.shutdownNow();
    }
    assertThat(clients).allMatch(client -> used(client, agent) == 25_000);
  }

  /** Returns how often each outcome occurred. */
  private static Map<String, Long> race(
      List<AppClient> clients, Payments key, ExecutorService threads) {
    CompletableFuture<Void> start = new CompletableFuture<>();
    List<CompletableFuture<String>> racing =
        IntStream.range(0, 90)
            .mapToObj(i -> start.thenApplyAsync(go -> pay(clients.get(i % 3), key, i), threads))
            .toList();
    start.complete(null);
    return racing.stream()
        .collect(Collectors.groupingBy(CompletableFuture::join, Collectors.counting()));
  }

  private static String pay(AppClient client, Payments agent, int nonce) {
    try {
      return "charged "
          + Payments.charged(
              client.call("POST", "/kms/sign", Optional.of(agent.pay(nonce, 1_000))));
    } catch (AppCallException e) {
      return e.code().equals("budget_exceeded") ? e.code() : e.getMessage();
    }
  }

  /** Returns what {@code client}'s node reports as used. */
  static long used(AppClient client, Payments agent) {
    return Payments.used(client.call("POST", "/kms/public-key", Optional.of(agent.usage())));
  }
}
