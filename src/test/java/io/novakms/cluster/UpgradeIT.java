package io.novakms.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.crypto.StrictJson;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Directories;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.testing.ControlTool;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes of release 2.0.0 are upgraded one after the other while an app works and spends a
 * budget, and are taken back, as {@code docs/guide/upgrade.md} says.
 */
@Tag("long")
class UpgradeIT {
  private static final int NODES = 3;
  private static final int PAYERS = 2;
  private static final int CLIENT_ROUNDS = 3;
  private static final int PAYMENTS_PER_NODE = 20;

  @TempDir private static Path classes;

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();
  private final List<OperatedNode> nodes = cluster.nodes();
  private final Map<OperatedNode, CheckedLoad.Node> serving = new ConcurrentHashMap<>();
  private final Pace pace = new Pace();
  private ControlTool tool;

  @Test
  void nothingIsLostOnTheWayBackFromAMixedClusterOrOnTheWayToThisRelease() {
    startCluster(Map.of());
    CheckedLoad load = new CheckedLoad(() -> List.copyOf(serving.values()), pace);
    try (BudgetLoad payments = new BudgetLoad(PAYERS, this::clients, pace)) {
      upgradeAfterGoingBackOnce(
          (node, release) -> {
            payments.awaitPayments(PAYMENTS_PER_NODE);
            replace(node, release);
          });
      assertJournalBarsTheWayBack(nodes.getFirst());
      payments.awaitPayments(PAYMENTS_PER_NODE);
      payments.assertBudgetHeld();
    } finally {
      load.end();
    }

    assertThat(load.lies()).isEmpty();
    assertThat(load.answers()).isGreaterThan(1000);
    awaitEverything(load);
  }

  /** After the last upgrade, 2.0.0 refuses the journal, and leaves it for this release. */
  private void assertJournalBarsTheWayBack(OperatedNode node) {
    drainAndStop(node);
    node.install(Release.previous());
    node.start();
    pace.awaitBoot(node);
    await()
        .atMost(Clusters.DEADLINE)
        .untilAsserted(
            () ->
                assertThat(node.status().at("/node/reason").asString("open"))
                    .isEqualTo("journal_unusable"));

    node.stop();
    start(node, Release.present());
  }

  @Test
  void clientsOfBothReleasesNoticeNeitherTheUpgradeNorTheWayBack(@TempDir Path directory)
      throws IOException, InterruptedException {
    Map<String, List<String>> adapters =
        ReleasedClients.adapters(Release.previous().name(), directory);
    adapters.putAll(ReleasedClients.adapters("HEAD", directory));
    startCluster(Map.of());
    ReleasedCommands commands = new ReleasedCommands(cluster, directory);

    try (ClientsLoad load = new ClientsLoad(adapters, cluster.clientSettings(directory), pace)) {
      load.awaitRounds(CLIENT_ROUNDS);
      upgradeAfterGoingBackOnce(
          (node, release) -> {
            replace(node, release);
            load.awaitRounds(CLIENT_ROUNDS);
            // The cluster is then mixed, or again all of 2.0.0.
            if (node == nodes.get(1)) {
              commands.assertRoundSucceeds();
            }
          });
      commands.assertRoundSucceeds();
    }
  }

  /** The former release's command stands for the apps' clients until their step. */
  @Test
  void numberedStepsWorkInTheirOrder(@TempDir Path directory) throws IOException {
    startCluster(Map.of("KMS_OPERATORS", DevChain.OWNER.address()));
    TestShell operator = cluster.asOwner();
    ReleasedCommands app = new ReleasedCommands(cluster, directory);
    Release client = Release.previous();
    cluster.client(nodes.getFirst()).put("key", "kept".getBytes(UTF_8), 0);
    Path backup = directory.resolve("before.backup");
    assertThat(nodes).map(UpgradeIT::version).containsOnly("2.0.0");

    for (String step : numberedSteps()) {
      switch (step.replaceAll("[\\[\\]]", " ").strip().replaceFirst("^(\\S+) +(\\S+).*", "$1 $2")) {
        case "Read the", "Install Java" -> {}
        case "Install this" ->
            assertThat(whatWouldStopANode(operator))
                .singleElement()
                .asString()
                .contains("unless KMS_CUSTODIANS is none");
        case "Install the" -> assertThat(whatWouldStopANode(operator)).isEmpty();
        case "Make a" -> atFirstNode(operator, "backup", "--download", backup).ok();
        case "Upgrade each" -> {
          if (step.contains("client")) {
            client = Release.present();
          } else {
            assertThat(backup).as("the backup before the first node").exists();
            nodes.forEach(node -> replace(node, Release.present()));
          }
        }
        default -> fail("no test follows the step: " + step);
      }
      assertThat(app.run(client, "nova-kms kv get key")).as(step).isEqualTo("kept");
    }

    assertThat(client).isEqualTo(Release.present());
    assertThat(nodes).map(UpgradeIT::version).containsOnly(BuildVersion.VERSION);
    assertThat(atFirstNode(operator, "restore", "--upload", backup, "--dry-run").ok().out())
        .contains("opens completely");
  }

  private static String version(OperatedNode node) {
    return node.status().requiredAt("/node/version").asString();
  }

  private static List<String> numberedSteps() throws IOException {
    return Files.readAllLines(Path.of("docs/guide/upgrade-from.md")).stream()
        .filter(line -> line.matches("\\d+\\. .*"))
        .map(line -> line.split(" ", 2)[1])
        .toList();
  }

  /** The check also fails for reasons that only a test has, such as the owner's public key. */
  private static List<String> whatWouldStopANode(TestShell operator) {
    return StrictJson.object(operator.run("cluster", "check", "--json").out())
        .required("findings")
        .valueStream()
        .filter(finding -> finding.required("code").asString().equals("upgrade_stops_node"))
        .map(finding -> finding.required("consequence").asString())
        .toList();
  }

  private TestShell.Result atFirstNode(TestShell operator, Object... arguments) {
    List<Object> line = new ArrayList<>(List.of("node"));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--node", nodes.getFirst().contact().url()));
    return operator.run(line.toArray());
  }

  @Test
  void directoriesOfInitAndAConfiguredWildFlyGoToThisReleaseAndBack() {
    Release former = Release.previous();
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
      upgradeAfterGoingBackOnce(
          (node, release) -> {
            awaitAuditEvents(wildFly);
            replace(node, hostings.get(nodes.indexOf(node)), release, release);
          });
      awaitMoreAnswers(load);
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
    startCluster(Map.of());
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
        await().atMost(Clusters.DEADLINE).until(() -> isCaughtUp(node));
      }
      awaitMoreAnswers(load);
      replace(upgraded, Release.previous());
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
        .until(() -> node.status().at("/node/data_problem").isString());
    assertThat(isCaughtUp(node)).isFalse();
  }

  private static void awaitMoreAnswers(CheckedLoad load) {
    int enough = load.answers() + 200;
    await().atMost(Clusters.DEADLINE).until(() -> load.answers() > enough);
  }

  /** Upgrades all nodes but one and takes them back, and then upgrades all. */
  private void upgradeAfterGoingBackOnce(BiConsumer<OperatedNode, Release> replace) {
    for (Release release : List.of(Release.present(), Release.previous())) {
      nodes.subList(0, NODES - 1).forEach(node -> replace.accept(node, release));
    }
    nodes.forEach(node -> replace.accept(node, Release.present()));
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

  private void startCluster(Map<String, String> settings) {
    tool = ControlTool.compile(classes, Optional.empty());
    cluster.start(UpgradeIT.class, settings, Collections.nCopies(NODES, Release.previous()));
    nodes.forEach(this::awaitReady);
  }

  /** The steps of the manual, for one node. */
  private void replace(OperatedNode node, Release release) {
    drainAndStop(node);
    start(node, release);
  }

  private void start(OperatedNode node, Release release) {
    node.install(release);
    node.start();
    pace.awaitBoot(node);
    awaitReturn(node);
  }

  private void drainAndStop(OperatedNode node) {
    ControlTool.Run drain = node.control(tool, "drain", "60");
    assertThat(drain.exit()).as("%s: %s", node, drain.printed()).isZero();
    serving.remove(node);
    node.stop();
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
      await().atMost(Clusters.DEADLINE).until(() -> isCaughtUp(other));
      assertThat(serving.get(other).client().get("never/" + node)).isEmpty();
    }
  }

  private void awaitReady(OperatedNode node) {
    await().atMost(Clusters.DEADLINE).until(node::isHealthy);
    serving.put(node, new CheckedLoad.Node(node.toString(), cluster.client(node)));
  }

  private static boolean isCaughtUp(OperatedNode node) {
    return node.status().at("/node/vouches").asBoolean();
  }
}
