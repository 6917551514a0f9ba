package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.StrictJson;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Directories;
import io.novakms.testing.ControlTool;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three nodes of a former release are upgraded one after the other while an app works and, since
 * release 1.2.0, spends a budget, and taken back, as {@code docs/guide/upgrade.md} says. Releases
 * before 1.1.0 run on Payara 6 and Java 17, and later ones on the server and JDK of the build.
 * {@code -Dkms.release=COMMIT} tries one release only.
 */
@Tag("long")
class UpgradeIT {
  private static final String RELEASE_1_0_0 = "5d015dc";
  private static final List<String> BEFORE_1_0_0 = List.of("f8079c2", "ee606d3");
  private static final int NODES = 3;
  private static final int PAYERS = 2;
  private static final int CLIENT_ROUNDS = 3;
  private static final int DRAINS_BEFORE_1_2_0 = 5;

  /** Before the way back, the ledger has more than the 100 identities that release 1.2.0 keeps. */
  private static final int PAYMENTS_PER_NODE = 60;

  @TempDir private static Path classes;

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();
  private final List<OperatedNode> nodes = cluster.nodes();
  private final Map<OperatedNode, CheckedLoad.Node> serving = new ConcurrentHashMap<>();
  private final Pace pace = new Pace();
  private ControlTool tool;

  @ParameterizedTest
  @MethodSource("releases")
  void nothingIsLostOnTheWayToThisReleaseAndBack(String commit) {
    Release former = Release.of(commit);
    startCluster(former);
    CheckedLoad load = new CheckedLoad(() -> List.copyOf(serving.values()), pace);
    Optional<BudgetLoad> payments =
        former.hasBudgets()
            ? Optional.of(new BudgetLoad(PAYERS, this::clients, pace))
            : Optional.empty();
    try {
      replaceAll(Release.present(), payments);
      awaitEverything(load);
      replaceAll(former, payments);
      payments.ifPresent(BudgetLoad::assertBudgetHeld);
    } finally {
      payments.ifPresent(BudgetLoad::close);
      load.end();
    }

    assertThat(load.lies()).isEmpty();
    assertThat(load.answers()).isGreaterThan(1000);
    awaitEverything(load);
  }

  /** The former nodes have no journals. One stays without, and the others get a directory. */
  @Test
  void clusterWithFormerDefaultsNeedsOnlyTheStepThatTheCheckNames() {
    startCluster(
        Release.of(Release.V1_11_0),
        Map.of("KMS_DATA_DIR", "", "KMS_OPERATORS", DevChain.OWNER.address()));
    assertThat(upgradeFindings())
        .satisfiesExactly(
            text -> assertThat(text).startsWith("upgrade_stops_node: KMS_DATA_DIR is not set"),
            text -> assertThat(text).contains("KMS_EMPTY_START is accept"),
            text -> assertThat(text).contains("KMS_NEW_SECRET is accept"),
            text -> assertThat(text).contains("KMS_POST_QUANTUM is prefer"),
            text -> assertThat(text).contains("CHAIN_MAX_AGE_SECONDS is 0"));

    CheckedLoad load = new CheckedLoad(() -> List.copyOf(serving.values()), pace);
    try (BudgetLoad payments = new BudgetLoad(PAYERS, this::clients, pace)) {
      for (OperatedNode node : nodes) {
        payments.awaitPayments(PAYMENTS_PER_NODE);
        Object data = node == nodes.get(1) ? "none" : node.file("data");
        // The running node got its settings from the environment, and does not see this line.
        node.run("echo 'KMS_DATA_DIR=" + data + "' >> node.env");
        replace(node, Release.present());
      }
      awaitMoreAnswers(load);
      payments.assertBudgetHeld();
    } finally {
      load.end();
    }

    assertThat(load.lies()).isEmpty();
    awaitEverything(load);
    assertThat(upgradeFindings()).isEmpty();
  }

  /** Runs this release's {@code cluster check}, and returns its findings about an upgrade. */
  private List<String> upgradeFindings() {
    JsonNode report = StrictJson.value(cluster.asOwner().run("cluster", "check", "--json").out());
    assertThat(report.path("members_checked").asInt()).isEqualTo(NODES);
    return report
        .path("findings")
        .valueStream()
        .map(finding -> finding.path("code").asText() + ": " + finding.path("summary").asText())
        .filter(text -> text.startsWith("upgrade_"))
        .toList();
  }

  @Test
  void clientsOfBothReleasesNoticeNeitherTheUpgradeNorTheWayBack(@TempDir Path directory)
      throws IOException, InterruptedException {
    Release former = Release.of(Release.V1_10_0);
    Map<String, List<String>> adapters = ReleasedClients.adapters(former.name(), directory);
    adapters.putAll(ReleasedClients.adapters("HEAD", directory));
    startCluster(former);

    try (ClientsLoad load = new ClientsLoad(adapters, cluster.clientSettings(directory), pace)) {
      load.awaitRounds(CLIENT_ROUNDS);
      for (Release release : List.of(Release.present(), former)) {
        for (OperatedNode node : nodes) {
          replace(node, release);
          load.awaitRounds(CLIENT_ROUNDS);
        }
      }
    }
  }

  @Test
  void directoriesOfInitAndAConfiguredWildFlyGoToThisReleaseAndBack() {
    Release former = Release.of(Release.V1_7_0);
    Release present = Release.present();
    List<Hosting> hostings = List.of(Hosting.WILDFLY, Hosting.COMMAND, Hosting.COMMAND);
    cluster.start(
        UpgradeIT.class,
        Map.of(),
        hostings.stream()
            .<Consumer<OperatedNode>>map(hosting -> node -> hosting.create(node, former))
            .iterator());
    nodes.forEach(this::awaitReady);
    OperatedNode wildFly = nodes.get(0);
    CheckedLoad load = new CheckedLoad(() -> List.copyOf(serving.values()), pace);
    try {
      // An operator who has not read the manual replaces only the WAR.
      replace(wildFly, Hosting.WILDFLY, former, present);
      for (Release release : List.of(present, former)) {
        for (int i = 0; i < NODES; i++) {
          awaitAuditEvents(wildFly);
          replace(nodes.get(i), hostings.get(i), release, release);
          assertThat(nodes.get(i).status().path("node").has("starting"))
              .as("a field that the former release lacks")
              .isEqualTo(release.equals(present));
        }
        awaitMoreAnswers(load);
        awaitEverything(load);
      }
    } finally {
      load.end();
    }

    assertThat(load.lies()).isEmpty();
    awaitEverything(load);
  }

  /** Waits until the server's log handler has written more events, and the node no second copy. */
  private static void awaitAuditEvents(OperatedNode node) {
    File log = node.file("audit.log").toFile();
    long before = log.length();
    await().atMost(Clusters.DEADLINE).until(() -> log.length() > before);
    assertThat(node.file("audit.log.0")).doesNotExist();
  }

  @Test
  void debtOfTheFormerReleaseSurvivesTheUpgradeAndEndsWithoutConsent() throws IOException {
    Release former = Release.of(Release.V1_6_0);
    startCluster(former);
    OperatedNode upgraded = nodes.get(0);
    List<OperatedNode> debtors = nodes.subList(0, 2);
    CheckedLoad load = new CheckedLoad(() -> List.copyOf(serving.values()), pace);
    try {
      awaitMoreAnswers(load);
      nodes.forEach(OperatedNode::stop);
      for (OperatedNode node : debtors) {
        Files.move(node.file("data"), node.file("volume"));
        node.start();
      }
      debtors.forEach(this::awaitLoss);

      upgraded.stop();
      upgraded.install(Release.present());
      upgraded.start();
      awaitLoss(upgraded);

      // Only its journal can end this node's debt. The other debtor then catches up from the rest.
      upgraded.stop();
      Directories.delete(upgraded.file("data"));
      Files.move(upgraded.file("volume"), upgraded.file("data"));
      upgraded.start();
      nodes.get(2).start();
      for (OperatedNode node : nodes) {
        await().atMost(Clusters.DEADLINE).until(() -> isCaughtUp(node).orElseThrow());
      }
      awaitMoreAnswers(load);
      replace(upgraded, former);
    } finally {
      load.end();
    }

    assertThat(load.lies()).isEmpty();
    awaitEverything(load);
  }

  private void awaitLoss(OperatedNode node) {
    pace.awaitBoot(node);
    await()
        .atMost(Clusters.DEADLINE)
        .until(() -> node.status().at("/node/data_problem").isTextual());
    assertThat(isCaughtUp(node)).contains(false);
  }

  private static void awaitMoreAnswers(CheckedLoad load) {
    int enough = load.answers() + 200;
    await().atMost(Clusters.DEADLINE).until(() -> load.answers() > enough);
  }

  private void replaceAll(Release release, Optional<BudgetLoad> payments) {
    for (OperatedNode node : nodes) {
      payments.ifPresent(load -> load.awaitPayments(PAYMENTS_PER_NODE));
      replace(node, release);
    }
  }

  private List<AppClient> clients() {
    return serving.values().stream().map(CheckedLoad.Node::client).toList();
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
        ? List.of(
            "f8079c2",
            "ee606d3",
            RELEASE_1_0_0,
            Release.V1_1_0,
            Release.V1_2_0,
            Release.V1_3_0,
            Release.V1_4_0,
            Release.V1_5_0,
            Release.V1_6_0,
            Release.V1_7_0,
            Release.V1_8_0,
            Release.V1_9_0,
            Release.V1_10_0,
            Release.V1_11_0)
        : List.of(only);
  }

  private void startCluster(Release release) {
    startCluster(release, Map.of());
  }

  private void startCluster(Release release, Map<String, String> settings) {
    tool = ControlTool.compile(classes, Optional.empty());
    cluster.start(UpgradeIT.class, settings, Collections.nCopies(NODES, release));
    nodes.forEach(this::awaitReady);
  }

  /** The steps of the manual, for one node. */
  private void replace(OperatedNode node, Release release) {
    ControlTool.Run drain = node.control(tool, "drain", "60");
    int attempts = node.release().drainCountsPeersWrites() ? DRAINS_BEFORE_1_2_0 : 1;
    for (int attempt = 1; attempt < attempts && drain.exit() != 0; attempt++) {
      drain = node.control(tool, "drain", "60");
    }
    assertThat(drain.exit()).as("%s: %s", node, drain.printed()).isZero();
    serving.remove(node);

    node.stop();
    node.install(release);
    node.start();
    pace.awaitBoot(node);
    if (BEFORE_1_0_0.contains(release.name())) {
      node.register(DevChain.FIRST_VERSION);
    }
    awaitReturn(node);
  }

  private void replace(OperatedNode node, Hosting hosting, Release scripts, Release war) {
    hosting.drain(node);
    serving.remove(node);

    node.stop();
    hosting.configure(node, scripts);
    hosting.start(node, war);
    pace.awaitBoot(node);
    awaitReturn(node);
  }

  private void awaitReturn(OperatedNode node) {
    awaitReady(node);
    for (OperatedNode other : nodes) {
      await().atMost(Clusters.DEADLINE).until(() -> isCaughtUp(other).orElse(true));
      assertThat(serving.get(other).client().get("never/" + node)).isEmpty();
    }
  }

  private void awaitReady(OperatedNode node) {
    await().atMost(Clusters.DEADLINE).until(node::isHealthy);
    AppClient client = cluster.client(node);
    // Nodes of the first release do not say whether they have caught up.
    boolean tellsLate = isCaughtUp(node).isEmpty();
    serving.put(node, new CheckedLoad.Node(node.toString(), client, tellsLate));
  }

  /** Empty where the node's release does not say so. */
  private static Optional<Boolean> isCaughtUp(OperatedNode node) {
    return Optional.ofNullable(node.status().path("node").get("vouches")).map(JsonNode::asBoolean);
  }
}
