package io.novakms.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.testing.ControlTool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Journals are damaged beside real nodes of the previous release. */
@Tag("long")
class DamageWithReleaseIT {
  private static final List<String> KEYS = IntStream.range(0, 8).mapToObj(n -> "k" + n).toList();
  private static final byte[] VALUE = "a".repeat(2_000).getBytes(UTF_8);

  @TempDir private static Path classes;

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();
  private final List<OperatedNode> nodes = cluster.nodes();

  @Test
  void damageHealsAcrossReleasesAndOneConsentEndsTheDamageOfAllNodes() throws IOException {
    Release former = Release.previous();
    cluster.start(DamageWithReleaseIT.class, Map.of(), List.of(Release.present(), former, former));
    writeValues();

    for (OperatedNode sick : nodes.subList(0, 2)) {
      sick.stop();
      FlippedBit.inValue(sick.file("data"), VALUE.length, 1);
      sick.start();
      awaitEverything(sick);
    }

    writeValues();
    damageAll();
    nodes.forEach(DamageWithReleaseIT::awaitDamage);
    OperatedNode present = nodes.get(0);
    consentAt(present);
    nodes.forEach(this::awaitEverything);

    present.stop();
    present.install(former);
    present.start();
    awaitEverything(present);
  }

  /** Returns once every node has the values in its journal. */
  private void writeValues() {
    for (OperatedNode node : nodes) {
      AppClient client = cluster.client(node);
      KEYS.forEach(key -> eventually(() -> client.put(key, VALUE, 0)));
    }
    nodes.forEach(this::awaitEverything);
  }

  private void damageAll() throws IOException {
    OperatedNode.killAll(nodes);
    for (OperatedNode node : nodes) {
      FlippedBit.inValue(node.file("data"), VALUE.length, 1 + nodes.indexOf(node));
    }
    nodes.forEach(OperatedNode::start);
    nodes.forEach(OperatedNode::status);
  }

  private static void awaitDamage(OperatedNode node) {
    eventually(
        () -> assertThat(node.status().at("/node/reason").asString()).isEqualTo("journal_damaged"));
  }

  private void consentAt(OperatedNode node) {
    awaitDamage(node);
    ControlTool.Run consent =
        node.control(ControlTool.compile(classes, Optional.empty()), "lost", "self");
    assertThat(consent.exit()).as(consent.printed()).isZero();
  }

  private void awaitEverything(OperatedNode node) {
    AppClient client = cluster.client(node);
    eventually(() -> client.put("small", new byte[1], 0));
    eventually(
        () -> {
          for (String key : KEYS) {
            assertThat(client.get(key).map(AppClient.Value::bytes))
                .as("%s at %s", key, node)
                .contains(VALUE);
          }
        });
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Clusters.DEADLINE)
        .ignoreException(AppCallException.class)
        .untilAsserted(assertion);
  }
}
