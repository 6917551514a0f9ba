package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Devnet;
import io.novakms.testing.ControlTool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three nodes of a former release are upgraded one after the other while an app works, and taken
 * back, as {@code docs/upgrade.md} says. Releases before 1.1.0 run on Payara 6 and Java 17, and
 * later ones on the server and JDK of the build. {@code -Dkms.release=COMMIT} tries one release
 * only.
 */
@Tag("long")
class UpgradeIT {
  private static final String RELEASE_1_0_0 = "5d015dc";
  private static final List<String> BEFORE_1_0_0 = List.of("f8079c2", "ee606d3");
  private static final int NODES = 3;
  private static final Duration CALL = Duration.ofSeconds(20);

  @TempDir private static Path classes;

  private final List<OperatedNode> nodes = new ArrayList<>();
  private final Map<OperatedNode, CheckedLoad.Node> serving = new ConcurrentHashMap<>();
  private Devnet devnet;
  private ControlTool tool;
  private AppKeys app;
  private AppHttp http;

  @AfterEach
  void stop() {
    nodes.forEach(OperatedNode::close);
    if (devnet != null) {
      devnet.close();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void nothingIsLostOnTheWayToThisReleaseAndBack(String commit) {
    Release former = Release.of(commit);
    startCluster(former);
    CheckedLoad load = new CheckedLoad(() -> List.copyOf(serving.values()));
    try {
      for (OperatedNode node : nodes) {
        replace(node, Release.present());
      }
      awaitEverything(load);
      for (OperatedNode node : nodes) {
        replace(node, former);
      }
    } finally {
      load.end();
    }

    assertThat(load.lies()).isEmpty();
    assertThat(load.answers()).isGreaterThan(1000);
    awaitEverything(load);
  }

  /** A member may hear of the latest writes and deletions a moment later than the majority. */
  private void awaitEverything(CheckedLoad load) {
    for (OperatedNode node : nodes) {
      await()
          .atMost(Clusters.DEADLINE)
          .ignoreExceptionsInstanceOf(AppCallException.class)
          .untilAsserted(
              () -> assertThat(load.wrongAt(serving.get(node))).as("at %s", node).isEmpty());
    }
  }

  static List<String> releases() {
    String only = System.getProperty("kms.release", "");
    return only.isEmpty()
        ? List.of("f8079c2", "ee606d3", RELEASE_1_0_0, Release.V1_1_0)
        : List.of(only);
  }

  private void startCluster(Release release) {
    devnet = Clusters.start(UpgradeIT.class);
    // From now on there is a block each second.
    devnet.addNodes(List.of());
    tool = ControlTool.compile(classes, Optional.empty());
    app = AppKeys.of(devnet.addApp("wallets").identity());
    http = AppHttp.trusting(devnet.certificateAuthority(), CALL);
    for (int i = 0; i < NODES; i++) {
      Path directory = devnet.file().resolveSibling("node-" + i);
      OperatedNode node =
          new OperatedNode(directory, devnet, OperatedNode.settings(devnet, directory));
      nodes.add(node);
      node.install(release);
      node.start();
    }
    nodes.forEach(node -> node.register(DevChain.FIRST_VERSION));
    nodes.forEach(this::awaitReady);
  }

  /** The steps of the manual, for one node. */
  private void replace(OperatedNode node, Release release) {
    ControlTool.Run drain = node.control(tool, "drain", "60");
    assertThat(drain.exit()).as("%s: %s", node, drain.printed()).isZero();
    serving.remove(node);

    node.stop();
    node.install(release);
    node.start();
    if (BEFORE_1_0_0.contains(release.name())) {
      node.register(DevChain.FIRST_VERSION);
    }
    awaitReady(node);
    for (OperatedNode other : nodes) {
      await().atMost(Clusters.DEADLINE).until(() -> isCaughtUp(other).orElse(true));
      assertThat(serving.get(other).client().get("never/" + node)).isEmpty();
    }
  }

  private void awaitReady(OperatedNode node) {
    await().atMost(Clusters.DEADLINE).until(node::isHealthy);
    AppClient client = new AppClient(app, node.contact(), http);
    // Nodes of the first release do not say whether they have caught up.
    boolean tellsLate = isCaughtUp(node).isEmpty();
    serving.put(node, new CheckedLoad.Node(node.toString(), client, tellsLate));
  }

  /** Empty where the node's release does not say so. */
  private static Optional<Boolean> isCaughtUp(OperatedNode node) {
    return Optional.ofNullable(node.status().path("node").get("vouches")).map(JsonNode::asBoolean);
  }
}
