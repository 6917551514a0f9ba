package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AppClient.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A serving cluster in virtual time, and an app that calls {@code /kms/data} at its nodes. */
final class DataCalls implements AutoCloseable {
  final QuietNodes nodes;
  final AppClient app;
  private int calls;
  private boolean sendsBatches;

  DataCalls(long seed, int size, Map<String, String> settings) {
    this(new QuietNodes(seed, size, settings));
  }

  /** Starts the nodes of {@code cluster}. */
  DataCalls(QuietNodes cluster) {
    this.nodes = cluster.serving();
    this.app = nodes.app();
    nodes.pass(Duration.ofMinutes(1));
  }

  DataCalls(int size) {
    this(3, size, Map.of("RATE_LIMIT_PER_MINUTE", "100000"));
  }

  /** Returns the body of a deletion. */
  static ObjectNode key(String key) {
    return JsonNodeFactory.instance.objectNode().put("key", key);
  }

  /** Returns the body of a write. */
  static ObjectNode value(String key, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return key(key).put("value", Base64.getEncoder().encodeToString(bytes));
  }

  /** Returns the body of a further attempt of the call that {@code first} began. */
  static ObjectNode retry(ObjectNode first) {
    ObjectNode again = first.deepCopy();
    if (again.has("once")) {
      again.withObjectProperty("once").put("retry", true);
    }
    return again;
  }

  static JsonNode ok(Reply reply) {
    assertThat(reply.status()).as(reply.toString()).isEqualTo(200);
    return reply.body();
  }

  static String text(Reply read) {
    byte[] bytes = Base64.getDecoder().decode(ok(read).path("value").stringValue(null));
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Adds what the clients add to a first attempt. */
  ObjectNode once(ObjectNode body) {
    String id = "call " + ++calls;
    body.putObject("once").put("id", id).put("sent_at_ms", nowMs());
    return body.has("if_absent") || body.has("if_version") ? body.put("id", id) : body;
  }

  /** Returns the true time. */
  long nowMs() {
    return MachineClock.BEGINNING.plusNanos(node(0).clock().nanosOfTimeline()).toEpochMilli();
  }

  Machine node(int index) {
    return nodes.machines().get(index);
  }

  /** Sends a write or a deletion from a task of the app, and waits for the response. */
  Reply call(int node, ObjectNode body) {
    if (sendsBatches) {
      return callInBatch(node, body);
    }
    return app.call(node(node), body.has("value") ? "PUT" : "DELETE", "/kms/data", body);
  }

  /** Sends all further writes in batches, beside a claim of a key that other batches use too. */
  void sendBatches() {
    sendsBatches = true;
  }

  private Reply callInBatch(int node, ObjectNode body) {
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    int index = calls % 2;
    batch
        .putArray("operations")
        .add(retry(once(value("beside-" + calls % 3, "v"))).put("op", "put"))
        .insert(index, body.deepCopy().put("op", body.has("value") ? "put" : "delete"));
    Reply reply = app.call(node(node), "POST", "/kms/batch", batch);
    if (!reply.isOk()) {
      return reply;
    }
    JsonNode result = reply.body().path("results").path(index);
    return new Reply(
        result.path("status").asInt(),
        result,
        result.path("code").asString(),
        reply.proven(),
        reply.again(),
        result.path("message").asString());
  }

  /** Sends a write or a deletion after {@code delay}, without letting time pass. */
  CompletableFuture<Reply> begin(int node, ObjectNode body, Duration delay) {
    return nodes.begin(app.process(), delay, () -> call(node, body));
  }

  /** Sends a write or a deletion, and lets time pass until it is answered. */
  Reply send(int node, ObjectNode body) {
    return await(begin(node, body, Duration.ZERO));
  }

  /** Reads a key consistently. */
  Reply read(int node, String key) {
    return await(nodes.begin(app.process(), Duration.ZERO, () -> get(node, key)));
  }

  /** As {@link #read}, from a task of the app. */
  Reply get(int node, String key) {
    return app.get(node(node), "/kms/data?key=" + key + "&consistent=true");
  }

  /** Reads a key without any option, from a task of the app. */
  Reply getByDefault(int node, String key) {
    return app.get(node(node), "/kms/data?key=" + key);
  }

  /** Lets time pass until {@code result} is there; the app's own time-outs bound the wait. */
  <T> T await(CompletableFuture<T> result) {
    while (!result.isDone()) {
      nodes.pass(Duration.ofMillis(20));
    }
    return result.join();
  }

  /** Cuts the links between two nodes. */
  void separate(int one, int other) {
    nodes.network().cut(new Network.Link(node(one).name(), node(other).name()));
    nodes.network().cut(new Network.Link(node(other).name(), node(one).name()));
  }

  /** Kills all nodes at once, and returns when they decide conditional writes again. */
  void restartAll() {
    nodes.machines().forEach(Machine::kill);
    nodes.pass(Duration.ofSeconds(5));
    nodes.machines().forEach(Machine::start);
    awaitWell();
  }

  /** Returns when every node decides conditional writes. */
  void awaitWell() {
    nodes.becomes(
        () ->
            nodes.machines().stream()
                .allMatch(
                    machine ->
                        machine.isOpen()
                            && machine.node().catchUp().status().isCaughtUp()
                            && machine.node().claims().counts().isCaughtUp()));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
