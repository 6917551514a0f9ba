package io.novakms.cluster;

import static io.novakms.devnet.ServerKind.PAYARA_MICRO;
import static io.novakms.devnet.ServerKind.WILDFLY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodePlan;
import io.novakms.devnet.NodeProbe;
import io.novakms.devnet.Operator;
import io.novakms.model.Reason;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * The promise {@code contained} on real servers. {@code SickDiskTest}, {@code DamageAtStartTest}
 * and {@code DiskHealingTest} check its time limits in the simulation.
 */
@Tag("long")
@SuppressWarnings("try") // A fault only has to last for its block.
class FailingDisksIT {
  private static final List<String> NAMES = List.of("micro", "wildfly", "third");
  private static final List<String> KEYS = IntStream.range(0, 8).mapToObj(n -> "k" + n).toList();
  private static final byte[] VALUE = "a".repeat(2_000).getBytes(UTF_8);

  /** Threads that a server's pools may add while a test makes a hundred calls. */
  private static final int SPARE_THREADS = 40;

  @AutoClose private static Devnet devnet;
  private static List<DevnetNode> nodes;
  private static List<AppClient> clients;
  private static Operator operator;
  private static byte[] key;
  private static final Map<DevnetNode, Volume> VOLUMES = new HashMap<>();

  @BeforeAll
  static void startCluster() throws Exception {
    assumeTrue(SyncFault.isPossible(), "needs strace, and the right to trace other processes");
    devnet =
        Clusters.start(
            FailingDisksIT.class,
            Map.of(
                "KMS_OPERATORS",
                DevChain.OWNER.address(),
                // Compaction reads a segment again within this time.
                "TOMBSTONE_RETENTION_MS",
                "120000"));
    nodes =
        devnet.addNodes(
            NAMES.stream().map(NodePlan::named).toList(),
            Map.of("micro", PAYARA_MICRO, "wildfly", WILDFLY, "third", PAYARA_MICRO));
    clients = Clusters.clients(devnet, devnet.addApp("shop"));
    operator = new Operator(devnet);
    eventually(() -> key = clients.get(0).derive("database", "", 32));
  }

  @AfterAll
  static void unmountVolumes() throws IOException {
    for (Volume volume : VOLUMES.values()) {
      volume.close();
    }
  }

  @BeforeEach
  void storeValuesAtAHealthyCluster() {
    nodes.forEach(FailingDisksIT::awaitWrites);
    for (String name : KEYS) {
      eventually(() -> clients.get(0).put(name, VALUE, 0));
    }
    Clusters.awaitTicks(nodes.get(0), 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"micro", "wildfly"})
  void hangingDiskStopsOnlyTheWritesAtItsNode(String name) throws IOException {
    DevnetNode sick = node(name);
    AppClient app = client(sick);
    try (SyncFault hang = SyncFault.hang(sick)) {
      assertUnavailable(() -> app.put("first", VALUE, 0));
      awaitFinding(sick, "disk_stalled");
      int threads = SyncFault.threadsOf(sick);

      // These ticks outlast the gate's lease.
      for (int tick = 0; tick < 15; tick++) {
        Clusters.awaitTicks(sick, 1);
        assertThat(app.derive("database", "", 32)).isEqualTo(key);
        assertThat(app.get("k0").orElseThrow().bytes()).isEqualTo(VALUE);
        assertUnavailable(() -> app.put("refused", VALUE, 0));
        assertThat(Clusters.status(sick).at("/node/takes_writes").asBoolean(true)).isFalse();
        assertThat(probe(sick, "live")).isEqualTo(200);
        assertThat(probe(sick, "ready")).isEqualTo(503);
        assertThat(probe().code(sick.url(), "/prometheus")).contains(200);
      }

      assertThat(SyncFault.threadsOf(sick)).isLessThan(threads + SPARE_THREADS);
      assertThat(operator.awaitCluster(Clusters.TICK).printed()).contains("disk_stalled");
      clients.get(2).put("elsewhere", VALUE, 0);
    }
    awaitWrites(sick);
    assertThat(app.get("refused")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"micro", "wildfly"})
  void slowDiskIsReportedAndClosesNoGate(String name) throws IOException {
    DevnetNode sick = node(name);
    try (SyncFault delay = SyncFault.delay(sick, 3)) {
      for (String written : KEYS.subList(0, 5)) {
        client(sick).put(written, VALUE, 0);
        assertThat(sick.health()).contains(200);
      }
      awaitFinding(sick, "disk_slow");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"micro", "wildfly"})
  void nodeWhoseDiskFailsServesNoDeletedValueAndHealsWithoutARestart(String name)
      throws IOException {
    DevnetNode sick = node(name);
    try (SyncFault failure = SyncFault.fail(sick)) {
      assertUnavailable(() -> client(sick).put("first", VALUE, 0));
      awaitFinding(sick, "journal_not_writing");

      clients.get(2).delete("k0");
      Clusters.awaitTicks(sick, 2);

      assertThatThrownBy(() -> readOwnCopy(sick, "k0"))
          .isInstanceOfSatisfying(
              AppCallException.class, refusal -> assertThat(refusal.status()).isIn(404, 503));
      assertThat(readOwnCopy(sick, "k1")).isEqualTo(VALUE);
      // The other two nodes are a majority.
      assertThat(client(sick).get("k0")).isEmpty();
      assertThat(client(sick).get("k1").orElseThrow().bytes()).isEqualTo(VALUE);
    }
    awaitWrites(sick);
    eventually(() -> assertThat(client(sick).get("k0")).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"micro", "wildfly"})
  void fullVolumeStopsOnlyTheWritesAtItsNodeUntilItHasRoom(String name) throws Exception {
    DevnetNode sick = node(name);
    Volume volume = volumeOf(sick);
    byte[] large = new byte[500_000];

    volume.fill();
    try {
      // The journal first uses up the segments that it has filled with zeros in advance.
      assertThatThrownBy(
              () -> IntStream.range(0, 200).forEach(_ -> client(sick).put("large", large, 0)))
          .isInstanceOfSatisfying(
              AppCallException.class, refusal -> assertThat(refusal.status()).isEqualTo(507));
      assertOnlyWritesFail(sick, "full");
    } finally {
      volume.free();
    }

    awaitWrites(sick);
    assertThat(client(sick).get("large").orElseThrow().bytes()).isEqualTo(large);
  }

  @ParameterizedTest
  @ValueSource(strings = {"micro", "wildfly"})
  void readOnlyVolumeStopsWritesAndThenAStartUntilItIsWritable(String name) throws Exception {
    DevnetNode sick = node(name);
    Volume volume = volumeOf(sick);

    volume.abort();
    assertUnavailable(() -> client(sick).put("first", VALUE, 0));
    assertOnlyWritesFail(sick, "failed");

    sick.process().stop();
    volume.mountReadOnly();
    sick.process().start();
    Clusters.awaitClosed(sick, Reason.JOURNAL_UNUSABLE);
    assertThat(operator.run(sick.url(), "node", "status").printed()).contains("mounted read-only");

    volume.allowWrites();
    awaitWrites(sick);
    assertServesAllValues(sick);
  }

  @Test
  void bitsThatFlipUnderRunningNodesAreRepairedFromMemory() throws IOException {
    List<Path> damaged = List.of(flipBit(node("micro"), 1), flipBit(node("wildfly"), 1));

    eventually(() -> assertThat(damaged).noneMatch(Files::exists));

    for (DevnetNode sick : nodes.subList(0, 2)) {
      assertThat(sick.log()).content(ISO_8859_1).contains("this node's journal is damaged");
      awaitWrites(sick);
      assertServesAllValues(sick);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"micro", "wildfly"})
  void damageAtAStartHealsFromTheOthers(String name) throws IOException {
    DevnetNode sick = node(name);
    sick.process().stop();
    String damaged = flipBit(sick, 1).getFileName().toString();

    devnet.startAgain(sick);

    awaitWrites(sick);
    assertServesAllValues(sick);
    assertThat(filesOf(sick)).anyMatch(file -> file.toString().matches(".*/former-.*" + damaged));
  }

  @Test
  void oneBitAtEachNodeLosesNoValueAndNeedsOneConsent() throws IOException {
    // Damage in a journal's last write would look like a torn tail.
    nodes.forEach(FailingDisksIT::awaitWrites);
    nodes.forEach(node -> node.process().kill());
    for (DevnetNode node : nodes) {
      flipBit(node, 1 + nodes.indexOf(node));
    }

    nodes.parallelStream().forEach(node -> node.process().start());

    nodes.forEach(FailingDisksIT::awaitConsentRequest);
    operator.run(nodes.get(0).url(), "node", "lost", "self").ok();
    nodes.forEach(FailingDisksIT::awaitWrites);
    nodes.forEach(FailingDisksIT::assertServesAllValues);
  }

  /** Moves the node's journal to a volume of its own, where it stays for the later tests. */
  private static Volume volumeOf(DevnetNode node) throws IOException, InterruptedException {
    assumeTrue(Volume.isPossible(), "needs root, loop devices and mkfs.ext4");
    if (!VOLUMES.containsKey(node)) {
      node.process().stop();
      VOLUMES.put(node, Volume.over(dataOf(node)));
      devnet.startAgain(node);
      awaitWrites(node);
    }
    return VOLUMES.get(node);
  }

  private static void assertOnlyWritesFail(DevnetNode sick, String journalState) {
    awaitFinding(sick, "journal_not_writing");
    JsonNode status = Clusters.status(sick).path("node");
    assertThat(status.path("journal_state").asString()).isEqualTo(journalState);
    assertThat(status.at("/verdict/headline").asString()).isEqualTo("No writes");
    assertThatThrownBy(() -> client(sick).put("small", new byte[1], 0))
        .isInstanceOf(AppCallException.class);
    assertServesAllValues(sick);
    clients.get(2).put("elsewhere", VALUE, 0);
  }

  private static Path flipBit(DevnetNode node, int valuesAfterIt) throws IOException {
    return FlippedBit.inValue(dataOf(node), VALUE.length, valuesAfterIt);
  }

  private static Path dataOf(DevnetNode node) {
    return devnet.file().resolveSibling(node.name() + "/data");
  }

  private static List<Path> filesOf(DevnetNode node) throws IOException {
    try (Stream<Path> files = Files.list(dataOf(node))) {
      return files.sorted().toList();
    }
  }

  private static void assertServesAllValues(DevnetNode node) {
    eventually(
        () -> {
          assertThat(client(node).derive("database", "", 32)).isEqualTo(key);
          for (String name : KEYS) {
            assertThat(client(node).get(name).orElseThrow().bytes()).isEqualTo(VALUE);
          }
        });
  }

  private static byte[] readOwnCopy(DevnetNode node, String name) {
    String path = "/kms/data?consistent=false&key=" + name;
    String value = client(node).call("GET", path, Optional.empty()).required("value").asString();
    return Base64.getDecoder().decode(value);
  }

  private static void assertUnavailable(Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            AppCallException.class, refusal -> assertThat(refusal.status()).isEqualTo(503));
  }

  private static void awaitWrites(DevnetNode node) {
    eventually(
        () -> {
          assertThat(node.hasCaughtUp()).as(node.name() + " has caught up").isTrue();
          client(node).put("trial", new byte[1], 0);
        });
  }

  private static void awaitConsentRequest(DevnetNode node) {
    await()
        .atMost(Clusters.DEADLINE)
        .ignoreExceptions()
        .until(
            () -> Clusters.status(node).at("/node/reason").asString(), "journal_damaged"::equals);
  }

  private static void awaitFinding(DevnetNode node, String code) {
    eventually(
        () ->
            assertThat(Clusters.status(node).at("/node/findings").findValuesAsString("code"))
                .contains(code));
  }

  /** Returns the status of a health check, which WildFly answers at its management port. */
  private static int probe(DevnetNode node, String check) {
    URI server = node.adminConsole().map(console -> console.url()).orElse(node.url());
    return probe().code(server, "/health/" + check).orElseThrow();
  }

  private static NodeProbe probe() {
    return new NodeProbe(devnet.certificateAuthority());
  }

  private static DevnetNode node(String name) {
    return nodes.get(NAMES.indexOf(name));
  }

  private static AppClient client(DevnetNode node) {
    return clients.get(nodes.indexOf(node));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Clusters.DEADLINE)
        .ignoreException(AppCallException.class)
        .untilAsserted(assertion);
  }
}
