package io.novakms.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.conformance.ClientProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Real clients of one app at work, each in a process that is never restarted. They store encrypted
 * values, read each other's, and compare a derived key and a signature. No call may fail.
 */
final class ClientsLoad implements AutoCloseable {
  private static final Duration PACE = Duration.ofMillis(500);
  private static final Duration CALL = Duration.ofMinutes(2);

  private final Pace pace;
  private final List<String> written = new CopyOnWriteArrayList<>();
  private final Set<String> keys = ConcurrentHashMap.newKeySet();
  private final Set<String> signatures = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Worker> workers = new ArrayList<>();
  private volatile boolean isOver;

  private record Worker(AtomicInteger rounds, CompletableFuture<Void> end) {}

  /**
   * Starts the clients.
   *
   * @param adapters the commands of their conformance adapters, by name
   * @param settings the environment from which they take their configuration
   */
  ClientsLoad(Map<String, List<String>> adapters, Map<String, String> settings, Pace pace) {
    this.pace = pace;
    adapters.forEach(
        (name, words) -> {
          List<Object> line = new ArrayList<>(List.of("env"));
          line.addAll(settings.entrySet());
          line.addAll(words);
          String command = ClientProcess.line(line);
          AtomicInteger rounds = new AtomicInteger();
          Runnable work = () -> work(name, command, rounds);
          workers.add(new Worker(rounds, CompletableFuture.runAsync(work, threads)));
        });
  }

  /** Waits until each client has done {@code count} more rounds, and fails if a call has failed. */
  void awaitRounds(int count) {
    for (Worker worker : workers) {
      int enough = worker.rounds().get() + count;
      await()
          .atMost(Clusters.DEADLINE)
          .until(() -> worker.rounds().get() >= enough || worker.end().isDone());
      worker.end().getNow(null);
    }
    assertSameResults();
  }

  /** Waits for the clients' last rounds, and fails if a call has failed. */
  @Override
  public void close() {
    isOver = true;
    threads.shutdown();
    CompletableFuture.allOf(workers.stream().map(Worker::end).toArray(CompletableFuture[]::new))
        .join();
    assertSameResults();
  }

  private void assertSameResults() {
    assertThat(keys).as("the derived keys").hasSize(1);
    assertThat(signatures).as("the signatures").hasSize(1);
  }

  private void work(String name, String command, AtomicInteger rounds) {
    try (ClientProcess process = new ClientProcess(command)) {
      Caller client = new Caller(name, process);
      client.ask(call("connect").put("mode", "configured"));
      while (!isOver) {
        round(client, name + "/" + rounds.get());
        rounds.incrementAndGet();
        pace.pause(PACE);
      }
    }
  }

  private void round(Caller client, String key) {
    String sealed = client.value(cipher("encrypt", key, base64(key)).put("format", 2));
    client.ask(call("put").put("key", key).put("value", sealed));
    written.add(key);

    String other = written.get(ThreadLocalRandom.current().nextInt(written.size()));
    String stored = client.value(call("get").put("key", other));
    assertThat(client.value(cipher("decrypt", other, stored))).isEqualTo(base64(other));

    ObjectNode derive = call("derive").put("path", "wallet").put("context", "").put("length", 32);
    keys.add(client.ask(derive).required("key").asString());
    ObjectNode sign = call("sign").put("key", "k").put("algorithm", "p256").put("message", "m");
    signatures.add(client.ask(sign).required("signature").asString());
  }

  private record Caller(String name, ClientProcess process) {
    JsonNode ask(ObjectNode request) {
      JsonNode answer = process.ask(request, CALL.multipliedBy(2));
      assertThat(answer.has("error")).as("%s: %s gave %s", name, request, answer).isFalse();
      return answer;
    }

    String value(ObjectNode request) {
      return ask(request).required("value").asString();
    }
  }

  private static ObjectNode cipher(String what, String key, String value) {
    return call(what).put("value", value).put("associated_data", key);
  }

  private static ObjectNode call(String what) {
    ObjectNode call = JsonNodeFactory.instance.objectNode();
    return call.put("do", what).put("deadline_ms", CALL.toMillis());
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
