package io.novakms.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.devnet.AppClient;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Real nodes serve a burst while one is restarted, one is killed, and their audit files rotate. */
@Tag("ci")
class AuditTrailIT {
  private static final String SECRET = "openai.key";
  private static final int BATCH = 100;

  /** Leaves room for all events, in about six files for each node. */
  private static final int BYTES_PER_OPERATION = 800;

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();

  @Test
  @Tag("subset")
  void everyReadAtOneNodeIsFoundAndEveryMissingFileIsNoticed() throws IOException {
    serveAndSearch(1, 3_000);
  }

  @Test
  @Tag("long")
  void everyReadAtThreeNodesIsFoundAndEveryMissingFileIsNoticed() throws IOException {
    serveAndSearch(3, 100_000);
  }

  private void serveAndSearch(int nodeCount, int operations) throws IOException {
    Instant since = Instant.now();
    int reads = serve(nodeCount, operations);
    List<Path> directories = cluster.nodes().stream().map(node -> node.file("")).toList();

    List<Path> files = new ArrayList<>();
    directories.forEach(directory -> files.addAll(filesOf(directory)));
    Result found = whoRead("", since, directories).ok();
    assertThat(found.out().lines().filter(event -> event.contains("data.read"))).hasSize(reads);
    assertThat(found.err())
        .hasLineCount(nodeCount)
        .containsOnlyOnce("1 run ended without a stop")
        .contains("up to date according to");

    List<String> lines = new ArrayList<>();
    for (Path file : files) {
      lines.addAll(Files.readAllLines(file));
    }
    Collections.shuffle(lines, new Random(1));
    assertThat(whoRead(String.join("\n", lines), since, List.of("-")).ok().out().lines().sorted())
        .isEqualTo(found.out().lines().sorted().toList());

    for (Path directory : directories) {
      List<Path> own = filesOf(directory);
      assertThat(own).hasSizeGreaterThan(3);
      for (Path removed : own.subList(1, own.size() - 1)) {
        List<Path> rest = files.stream().filter(file -> !file.equals(removed)).toList();
        assertThat(whoRead("", since, rest).status()).as("without " + removed).isEqualTo(1);
      }
    }
  }

  /** Returns how often the secret was read. */
  private int serve(int nodeCount, int operations) {
    Map<String, String> settings =
        Map.of(
            "KMS_AUDIT_STDOUT",
            "false",
            "KMS_AUDIT_LOG_BYTES",
            Integer.toString(operations / nodeCount * BYTES_PER_OPERATION),
            "KMS_WARM_UP_SECONDS",
            "0",
            "AUDIT_LOG",
            "audit.log");
    cluster.start(AuditTrailIT.class, settings, Collections.nCopies(nodeCount, Release.present()));
    awaitServing();
    List<OperatedNode> nodes = cluster.nodes();
    List<AppClient> clients = nodes.stream().map(cluster::client).toList();
    clients.get(0).put("nova-kms/secrets/" + SECRET, "value".getBytes(UTF_8), 0);
    int batches = operations / BATCH;
    for (int batch = 0; batch < batches; batch++) {
      if (batch == batches / 3) {
        nodes.get(0).stop();
        nodes.get(0).start();
        awaitServing();
      } else if (batch == 2 * batches / 3) {
        OperatedNode killed = nodes.get(nodeCount - 1);
        OperatedNode.killAll(List.of(killed));
        killed.start();
        awaitServing();
      }
      deriveAndReadOnce(clients.get(batch % nodeCount));
    }
    nodes.forEach(OperatedNode::stop);
    nodes.forEach(node -> assertThat(node.log()).doesNotContain("\"seq\""));
    return batches;
  }

  private void awaitServing() {
    for (OperatedNode node : cluster.nodes()) {
      await()
          .atMost(Clusters.DEADLINE)
          .ignoreExceptions()
          .until(() -> node.isHealthy() && cluster.client(node).get("absent").isEmpty());
    }
  }

  private static void deriveAndReadOnce(AppClient client) {
    ObjectNode request = TestApp.object();
    ArrayNode operations = request.putArray("operations");
    operations.addObject().put("op", "get").put("key", "nova-kms/secrets/" + SECRET);
    IntStream.range(1, BATCH)
        .forEach(row -> operations.addObject().put("op", "derive").put("path", "row/" + row));
    JsonNode results = client.call("POST", "/kms/batch", Optional.of(request)).path("results");
    assertThat(results).hasSize(BATCH).allMatch(result -> result.path("status").asInt() == 200);
  }

  /** Returns a node's audit files, the newest first. */
  private static List<Path> filesOf(Path directory) {
    return IntStream.range(0, 10)
        .mapToObj(number -> directory.resolve("audit.log." + number))
        .filter(Files::exists)
        .toList();
  }

  private static Result whoRead(String input, Instant since, List<?> logs) {
    Stream<Object> command = Stream.of("audit", "--name", SECRET, "--since", since);
    return new TestShell().piping(input).run(Stream.concat(command, logs.stream()).toArray());
  }
}
