package io.novakms.bench;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.bench.LoadDriver.Request;
import io.novakms.devnet.AppClient;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The node's CPU time for an operation in a batch of 100, against that for a single request. */
final class BatchPart implements Part {
  private static final int OPERATIONS = 100;
  private static final byte[] VALUE = Samples.bytes(Samples.VALUE_BYTES, 48);

  /** A warm-up sends this many single requests for each batch. */
  private static final int SINGLES_PER_BATCH = 20;

  /** The operations in the order of their measurement: {@code get} reads what {@code put} wrote. */
  private enum Operation {
    PUT("put", "PUT", "/kms/data", 0.3),
    GET("get", "GET", "/kms/data", 0.15),
    DERIVE("derive", "POST", "/kms/derive", 0.15),
    SIGN("sign", "POST", "/kms/sign", 0.3);

    private final String word;
    private final String method;
    private final String path;
    private final double target;

    Operation(String word, String method, String path, double target) {
      this.word = word;
      this.method = method;
      this.path = path;
      this.target = target;
    }

    ObjectNode fields(int thread, int number) {
      ObjectNode fields = JsonNodeFactory.instance.objectNode();
      String name = "k" + thread + "-" + number % OPERATIONS;
      return switch (this) {
        case PUT -> fields.put("key", name).put("value", Base64.getEncoder().encodeToString(VALUE));
        case GET -> fields.put("key", name);
        case DERIVE -> fields.put("path", name);
        case SIGN -> fields.put("key", "wallet").put("message", name);
      };
    }

    void single(AppClient client, int thread, int number) {
      ObjectNode fields = fields(thread, number);
      if (this == GET) {
        client.call(method, path + "?key=" + fields.path("key").asString(), Optional.empty());
      } else {
        client.call(method, path, Optional.of(fields));
      }
    }

    void batch(AppClient client, int thread) {
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      ArrayNode operations = body.putArray("operations");
      for (int i = 0; i < OPERATIONS; i++) {
        operations.add(fields(thread, i).put("op", word));
      }
      for (JsonNode result : client.call("POST", "/kms/batch", Optional.of(body)).path("results")) {
        if (result.path("status").asInt() != 200) {
          throw new IllegalStateException("an operation failed: " + result);
        }
      }
    }

    List<Request> requests() {
      return List.of(this::single, (client, thread, number) -> batch(client, thread));
    }
  }

  @Override
  public String name() {
    return "batch";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Path war = Path.of(System.getProperty("kms.war", "target/nova-kms.war"));
    try (MeasuredServer node = MeasuredServer.start("bench-batch", war, Map.of())) {
      LoadDriver driver = LoadDriver.of(node, settings);
      int singles = settings.warmUp() / Operation.values().length;
      for (Operation operation : Operation.values()) {
        driver.send(operation.requests().get(1), settings.threads(), singles / SINGLES_PER_BATCH);
        driver.send(operation.requests().get(0), settings.threads(), singles);
      }
      for (Operation operation : Operation.values()) {
        List<Turns> turns = Turns.measure(List.of(driver, driver), operation.requests(), settings);
        double single = turns.get(0).nodeMicros();
        double batched = turns.get(1).nodeMicros() / OPERATIONS;
        report.add(Figure.of(name(), operation.word + " as a single request", single, "µs"));
        report.add(Figure.of(name(), operation.word + " in a batch of 100", batched, "µs"));
        report.add(
            Target.below(
                operation.word + " in a batch, against a single request",
                operation.target,
                batched / single,
                "times"));
      }
    }
  }
}
