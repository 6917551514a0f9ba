package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.web3j.crypto.Credentials;

/** Operators edit the files of three nodes under {@code nova-kms server}, while an app works. */
@Tag("long")
class LiveSettingsIT {
  private static final String LEAVER = "5a".repeat(32);
  private static final String SUCCESSOR = "6b".repeat(32);
  private static final String QUOTA = "MAX_APP_STORAGE_BYTES";
  private static final String DEBUG = "KMS_LOG_LEVELS=io.novakms.sync=DEBUG\n";
  private static final String DEBUG_LINE = "[io.novakms.sync] DEBUG ";
  private static final byte[] VALUE = new byte[300_000];

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();
  @TempDir private Path directory;

  /** One test, because the start is slow. */
  @Test
  void editsTakeEffectWithinThreeTicksAndNoRequestFails() throws IOException {
    cluster.serve(
        LiveSettingsIT.class,
        Map.of(
            QUOTA,
            "512k",
            "MAX_KV_VALUE_SIZE_BYTES",
            "400k",
            "KMS_WRITE_TIMEOUT_MS",
            "10000",
            "PUBLIC_RATE_LIMIT_PER_MINUTE",
            "100000",
            "KMS_OPERATORS",
            address(LEAVER)),
        3);
    List<CheckedLoad.Node> nodes =
        cluster.nodes().stream()
            .map(node -> new CheckedLoad.Node(node.toString(), cluster.client(node)))
            .toList();
    await()
        .atMost(Clusters.DEADLINE)
        .ignoreExceptions()
        .until(() -> nodes.stream().allMatch(node -> node.client().get("absent").isEmpty()));

    CheckedLoad load = new CheckedLoad(() -> nodes, new Pace());
    try {
      quotaRises(nodes);
      operatorLosesAccessAndDebugLinesBegin();
      debugLinesEnd();
      otherChangesAreReported(cluster.nodes().get(0));
    } finally {
      load.end();
    }

    assertThat(load.answers()).isPositive();
    assertThat(load.failures()).isEmpty();
    assertThat(load.lies()).isEmpty();
  }

  private void quotaRises(List<CheckedLoad.Node> nodes) throws IOException {
    AppClient first = nodes.get(0).client();
    first.put("large", VALUE, 0);
    assertThatExceptionOfType(AppCallException.class)
        .isThrownBy(() -> first.put("larger", VALUE, 0))
        .matches(refusal -> refusal.status() == 507);

    editAll(text -> text.replace(QUOTA + "=512k", QUOTA + "=8MB"), "to 8388608");

    first.put("larger", VALUE, 0);
    nodes.forEach(node -> assertThat(node.client().get("larger")).isPresent());
  }

  private void operatorLosesAccessAndDebugLinesBegin() throws IOException {
    OperatedNode node = cluster.nodes().get(0);
    assertThat(statusFor(node, LEAVER)).contains("gate");
    assertThat(node.log()).doesNotContain(DEBUG_LINE);

    editAll(
        text -> text.replace(address(LEAVER), address(SUCCESSOR)) + DEBUG,
        "KMS_OPERATORS changed from " + address(LEAVER) + " to " + address(SUCCESSOR));

    assertThat(statusFor(node, LEAVER)).contains("is not in KMS_OPERATORS");
    assertThat(node.log()).containsPattern("\"settings\\.change\".*KMS_OPERATORS changed");
    await()
        .atMost(Clusters.DEADLINE)
        .until(() -> cluster.nodes().stream().anyMatch(any -> any.log().contains(DEBUG_LINE)));
  }

  private void debugLinesEnd() throws IOException {
    editAll(text -> text.replace(DEBUG, ""), "KMS_LOG_LEVELS changed from io.novakms.sync=DEBUG");

    // A line that was under way at the change has been written a tick later.
    awaitTicks(1);
    List<Long> lines = debugLines();
    awaitTicks(3);
    assertThat(debugLines()).isEqualTo(lines);
  }

  private void otherChangesAreReported(OperatedNode node) throws IOException {
    String text = Files.readString(node.file("node.env"));
    Files.writeString(node.file("node.env"), text + "KMS_METRICS_TOKEN=a-token-of-16-letters\n");
    awaitFinding(node, "These changed settings need a restart: KMS_METRICS_TOKEN.");
    Files.delete(node.file("node.env"));
    awaitFinding(node, "The node keeps its former settings: node.env does not exist.");

    assertThat(statusFor(node, SUCCESSOR))
        .contains("need a restart: KMS_METRICS_TOKEN", "node.env does not exist");
    assertThat(node.log())
        .contains("need a restart: KMS_METRICS_TOKEN")
        .doesNotContain("a-token-of-16-letters");
  }

  /** Edits every node's file, and checks the number of the tick that logs {@code change}. */
  private void editAll(UnaryOperator<String> edit, String change) throws IOException {
    Map<OperatedNode, Long> ticksAtEdit = new HashMap<>();
    for (OperatedNode node : cluster.nodes()) {
      Files.writeString(node.file("node.env"), edit.apply(Files.readString(node.file("node.env"))));
      ticksAtEdit.put(node, node.ticks());
    }
    Pattern line = Pattern.compile("\\[tick (\\d+)] .*" + Pattern.quote(change));
    for (OperatedNode node : cluster.nodes()) {
      await().atMost(Clusters.DEADLINE).until(() -> line.matcher(node.log()).find());
      String tick = line.matcher(node.log()).results().findFirst().orElseThrow().group(1);
      assertThat(Long.parseLong(tick)).isLessThanOrEqualTo(ticksAtEdit.get(node) + 3);
    }
  }

  private void awaitTicks(int count) {
    OperatedNode node = cluster.nodes().get(0);
    long end = node.ticks() + count;
    await().atMost(Clusters.DEADLINE).until(() -> node.ticks() > end);
  }

  private static void awaitFinding(OperatedNode node, String summary) {
    await()
        .atMost(Clusters.DEADLINE)
        .until(
            () ->
                node.status().at("/node/findings").findValuesAsString("summary").contains(summary));
  }

  private List<Long> debugLines() {
    return cluster.nodes().stream()
        .map(node -> node.log().lines().filter(line -> line.contains(DEBUG_LINE)).count())
        .toList();
  }

  private String statusFor(OperatedNode node, String key) throws IOException {
    return node.statusFor(Files.writeString(directory.resolve("operator.key"), key));
  }

  private static String address(String key) {
    return Credentials.create(key).getAddress();
  }
}
