package io.novakms.cluster;

import static io.novakms.cluster.Clusters.awaitServing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodePlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A hundred writers create the same key at once, at three real nodes, one of which is killed in
 * between: one of them is answered with 200, and its value is there. {@code -Dkms.races=NUMBER}
 * sets how often the long form does it.
 */
@Tag("long")
class OneWinsIT {
  private static final int WRITERS = 100;
  private static final int WRITERS_OF_AN_APP = 32;
  private static final int RACES = Integer.getInteger("kms.races", 1_000);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Writers back off, as the clients do, until they wait this many pauses between attempts. */
  private static final int MAX_PAUSES = 20;

  private static final ExecutorService THREADS = Executors.newFixedThreadPool(WRITERS);

  private static Devnet devnet;
  private static List<DevnetNode> nodes;
  private static List<AppClient> clients;
  private static int races;

  @BeforeAll
  static void startThreeNodes() {
    devnet = Clusters.start(OneWinsIT.class);
    nodes = devnet.addNodes(Stream.of("node-0", "node-1", "node-2").map(NodePlan::named).toList());
    clients = Clusters.clients(devnet, devnet.addApp("racers"));
    awaitServing(nodes);
    awaitConditions();
  }

  @AfterAll
  static void stop() {
    THREADS.shutdownNow();
    devnet.close();
  }

  @Test
  void oneOfAHundredWinsAlsoWhereANodeIsKilled() {
    for (int i = 0; i < 5; i++) {
      race(() -> {});
    }
    race(() -> nodes.get(1).process().kill());
    devnet.startAgain(nodes.get(1));
    awaitServing(nodes);
    awaitConditions();
    race(() -> {});
  }

  /** More claims than a member takes of a peer at once. */
  @Test
  void writersOfKeysOfTheirOwnCauseNoRefusalAndNoWarning() {
    List<Integer> before = nodes.stream().map(node -> log(node).length()).toList();

    IntStream.range(0, WRITERS_OF_AN_APP)
        .mapToObj(writer -> CompletableFuture.runAsync(() -> createOwnKeys(writer), THREADS))
        .toList()
        .forEach(CompletableFuture::join);

    for (int i = 0; i < nodes.size(); i++) {
      assertThat(log(nodes.get(i)).substring(before.get(i)).lines())
          .noneMatch(line -> line.contains("service_unavailable") || line.contains("WELD-"));
    }
  }

  private static void createOwnKeys(int writer) {
    for (int i = 0; i < 10; i++) {
      ObjectNode body = JsonNodeFactory.instance.objectNode().put("key", "own/" + writer + "/" + i);
      body.put("value", "").put("if_absent", true).put("id", "once");
      await()
          .pollDelay(Duration.ZERO)
          .atMost(Clusters.DEADLINE)
          .until(() -> write(clients.get(0), "", body), told -> told.filter(Told::won).isPresent());
    }
  }

  private static String log(DevnetNode node) {
    try {
      return Files.readString(node.log(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  @Tag("soak")
  void oneOfAHundredWinsAThousandTimes() {
    for (int i = 1; i <= RACES; i++) {
      DevnetNode node = nodes.get(i / 50 % nodes.size());
      boolean kills = i % 50 == 0;
      race(
          () -> {
            if (kills) {
              node.process().kill();
            }
          });
      if (kills) {
        devnet.startAgain(node);
        awaitServing(nodes);
        awaitConditions();
      }
    }
  }

  /** What one writer was told in the end: what it wrote, or what is there. */
  private record Told(boolean won, String value, JsonNode answer) {}

  private static void race(Runnable meanwhile) {
    String key = "race/" + races++;
    List<CompletableFuture<Told>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      writers.add(CompletableFuture.supplyAsync(() -> create(key, writer), THREADS));
    }
    meanwhile.run();
    List<Told> answers = writers.stream().map(CompletableFuture::join).toList();

    List<Told> winners = answers.stream().filter(Told::won).toList();
    assertThat(winners).as(key).hasSize(1);
    for (AppClient client : clients) {
      read(client, key)
          .ifPresent(
              there -> {
                assertThat(text(there)).isEqualTo(winners.get(0).value());
                assertThat(there.path("version"))
                    .isEqualTo(winners.get(0).answer().path("version"));
              });
    }
  }

  /** Sends the same request, to node after node, until one decides it. */
  private static Told create(String key, int writer) {
    String value = "writer " + writer;
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("key", key);
    body.put("value", Base64.getEncoder().encodeToString(value.getBytes()));
    body.put("if_absent", true).put("id", value);
    AtomicInteger attempt = new AtomicInteger(writer);
    return await()
        .pollDelay(Duration.ZERO)
        .pollInterval((count, previous) -> PAUSE.multipliedBy(Math.min(count, MAX_PAUSES)))
        .atMost(Clusters.DEADLINE)
        .until(
            () -> write(clients.get(attempt.getAndIncrement() % clients.size()), value, body),
            Optional::isPresent)
        .orElseThrow();
  }

  /** What a node decided; empty where the same request has to be sent again. */
  private static Optional<Told> write(AppClient client, String value, ObjectNode body) {
    try {
      return Optional.of(new Told(true, value, client.call("PUT", "/kms/data", Optional.of(body))));
    } catch (AppCallException e) {
      if (e.status() == 409) {
        return Optional.of(new Told(false, value, null));
      }
      requireRepeatable(e);
      return Optional.empty();
    }
  }

  /** What a node has decided; empty where it does not run. */
  private static Optional<JsonNode> read(AppClient client, String key) {
    try {
      return Optional.of(
          client.call("GET", "/kms/data?consistent=true&key=" + key, Optional.empty()));
    } catch (AppCallException e) {
      requireRepeatable(e);
      return Optional.empty();
    }
  }

  private static void requireRepeatable(AppCallException e) {
    boolean isBusy = e.status() == 429 || e.status() == 503;
    // A node that restarts knows no app yet, and no nonce.
    if (!isBusy && e.status() != 403 && !e.code().equals(AppCallException.NO_ANSWER)) {
      throw e;
    }
  }

  /** Waits until all nodes know of each other that they take conditional writes. */
  private static void awaitConditions() {
    for (AppClient client : clients) {
      await().atMost(Clusters.DEADLINE).pollInterval(PAUSE).until(() -> isDecided(client));
    }
  }

  private static boolean isDecided(AppClient client) {
    try {
      client.call("GET", "/kms/data?consistent=true&key=none", Optional.empty());
      return true;
    } catch (AppCallException e) {
      return e.status() == 404;
    }
  }

  private static String text(JsonNode read) {
    return new String(Base64.getDecoder().decode(read.path("value").asString()));
  }
}
