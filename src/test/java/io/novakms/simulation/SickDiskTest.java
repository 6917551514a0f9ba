package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.health.HeartbeatCheck;
import io.novakms.metrics.ScrapeFormat;
import io.novakms.model.Reason;
import io.novakms.node.Finding;
import io.novakms.node.Heartbeat;
import io.novakms.node.ScriptedHeart;
import io.novakms.secret.TestSecrets;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Payments;
import io.novakms.testing.TestCustodians;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The promise {@code contained}: a disk that hangs or is slow stops only what needs it. */
@Tag("ci")
class SickDiskTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String EVERYTHING = ".*";
  private static final String JOURNAL_SYNC = "sync journal-.*";

  @AutoClose private final ChangingCluster cluster = new ChangingCluster(139, 3, settings());

  private final Machine sick = cluster.machines().get(0);
  private final Machine healthy = cluster.machines().get(1);

  private static Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(new TestCustodians(3).asSettings());
    settings.put("KMS_DATA_DIR", "/data");
    settings.put("TOMBSTONE_RETENTION_MS", "600000");
    return settings;
  }

  @BeforeEach
  void storeAValue() {
    assertThat(cluster.put(sick, "present", "a", false).status()).isEqualTo(200);
    cluster.pass(MINUTE);
  }

  @ParameterizedTest
  @ValueSource(strings = {EVERYTHING, "sync .*"})
  void clusterOnSharedStorageThatHangsKeepsServingKeysAndValues(String operations) {
    cluster.machines().forEach(node -> node.delays().hang(operations));

    staysOpen(sick, Duration.ofMinutes(5));

    ObjectNode path = JsonNodeFactory.instance.objectNode().put("path", "a");
    assertThat(call(sick, "/kms/derive", path).status()).isEqualTo(200);
    assertThat(cluster.get(sick, "present", false).status()).isEqualTo(200);
    assertThat(cluster.get(sick, "present", true).status()).isEqualTo(200);
    assertThat(cluster.get(sick, "absent", false).status()).isEqualTo(404);
    assertThat(sick.node().heartbeat().history())
        .allMatch(tick -> tick.duration().compareTo(SECOND) < 0);
    assertThat(findings(sick)).map(Finding::code).containsExactly("disk_stalled");
  }

  @Test
  void nodeTakesWritesAgainOnceItsDiskResponds() {
    sick.delays().hang(EVERYTHING);
    cluster.pass(MINUTE);
    assertThat(cluster.put(healthy, "present", "b", false).status()).isEqualTo(200);

    sick.delays().end();
    cluster.pass(Duration.ofSeconds(30));

    assertThat(findings(sick)).isEmpty();
    assertThat(cluster.get(sick, "present", false).body().path("value").asString())
        .isEqualTo("Yg==");
    assertThat(cluster.put(sick, "present", "c", false).status()).isEqualTo(200);
  }

  @Test
  void membersWithFaultyDisksAreReachableAndTheVerdictSaysThatWritesFail() {
    Machine third = cluster.machines().get(2);
    sick.delays().hang(EVERYTHING);
    third.delays().hang(EVERYTHING);
    cluster.pass(MINUTE.multipliedBy(2));

    JsonNode status = cluster.status(healthy);

    assertThat(status.at("/cluster/majority"))
        .hasToString("{\"members\":3,\"needed\":2,\"reachable\":3,\"available\":true}");
    assertThat(status.at("/node/verdict/writes/code").asString()).isEqualTo("no_majority");
  }

  @Test
  void removalFromTheRegistryTakesEffectWhileTheDiskHangs() {
    sick.delays().hang(EVERYTHING);
    staysOpen(sick, MINUTE);

    cluster.remove(sick);
    cluster.pass(Duration.ofSeconds(20));

    assertThat(sick.isClosedFor(Reason.NOT_REGISTERED)).isTrue();
  }

  @Test
  void syncThatHangsIsReportedWithItsFileWithinTenSeconds() {
    stallJournal();

    assertThat(findings(sick))
        .singleElement()
        .satisfies(
            found -> assertThat(found.summary()).containsPattern("a sync of journal-.*segment"));
    assertThat(cluster.status(sick).at("/node/takes_writes").asBoolean(true)).isFalse();
    assertThat(sick.node().observer().leavesWritesToOthers()).isTrue();
    assertThat(metrics(sick)).contains("nova_kms_disk_state{state=\"stalled\"} 1.0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stalledNodeRefusesAWriteAtOnceAndWithoutEffect(boolean isConditional) {
    stallJournal();
    long start = cluster.nodes().now();

    CompletableFuture<Duration> took = new CompletableFuture<>();
    Reply refused =
        cluster
            .nodes()
            .within(
                cluster.app().process(),
                () -> {
                  Reply reply = cluster.sendPut(sick, "new", "a", isConditional);
                  took.complete(Duration.ofNanos(cluster.nodes().now() - start));
                  return reply;
                });

    assertThat(refused.code()).isEqualTo("service_unavailable");
    assertThat(took.join()).isLessThan(SECOND);
    sick.delays().end();
    cluster.pass(MINUTE);
    assertThat(cluster.get(sick, "new", true).status()).isEqualTo(404);
  }

  @Test
  void consistentReadAtAStalledNodeReturnsAValueThatItCannotStore() {
    stallJournal();
    assertThat(cluster.put(healthy, "present", "b", false).status()).isEqualTo(200);

    assertThat(cluster.get(sick, "present", true).body().path("value").asString())
        .isEqualTo("Yg==");
  }

  @Test
  void stalledNodeChargesNoBudget() {
    Payments daily = new Payments("agent", 100, 86_400);
    stallJournal();

    assertThat(call(sick, "/kms/sign", daily.pay(1, 60)).code()).isEqualTo("service_unavailable");

    assertThat(call(healthy, "/kms/sign", daily.pay(2, 60)).status()).isEqualTo(200);
  }

  @Test
  void slowSyncsAreReportedAndTheGateStaysOpen() {
    cluster.machines().forEach(node -> node.delays().slow("sync .*", Duration.ofSeconds(4)));

    for (int i = 0; i < 10; i++) {
      cluster.put(sick, "key", "value " + i, false);
      staysOpen(sick, Duration.ofSeconds(10));
      assertThat(cluster.snapshot(sick).takesWrites()).isTrue();
    }

    assertThat(findings(sick)).map(Finding::code).containsExactly("disk_slow");
    assertThat(metrics(sick))
        .containsPattern("disk_duration_seconds_max\\{operation=\"sync\"} 4\\.0");
    cluster.machines().forEach(node -> node.delays().end());
    cluster.pass(MINUTE.plus(SECOND));
    assertThat(findings(sick)).isEmpty();
  }

  @Test
  void failedSyncIsReportedWithItsFileAndTheSystemsError() {
    sick.disk().failNext(JOURNAL_SYNC);
    sick.delays().slow("create .*segment.*", Duration.ofSeconds(5));

    cluster.put(sick, "present", "b", false);

    assertThat(findings(sick))
        .anyMatch(
            found -> found.summary().matches(".* sync of journal-.* failed: Input/output error."));
  }

  @ParameterizedTest
  @ValueSource(strings = {"read keystore.journal", "open positions", "open membership"})
  void nodeThatStartsOnAHangingDiskNamesItAndOpensWhenItResponds(String operation) {
    sick.kill();
    sick.delays().hang(operation);
    sick.start();

    cluster.pass(MINUTE);
    assertThat(sick.isClosedFor(Reason.DISK_STALLED)).isTrue();
    assertThat(sick.node().heartbeat().alive()).isTrue();

    sick.delays().end();
    cluster.awaitServing(sick);
    assertThat(cluster.get(sick, "present", false).status()).isEqualTo(200);
  }

  /** Otherwise a restart would take the new journal for the one that was lost. */
  @ParameterizedTest
  @ValueSource(strings = {"write keystore.journal", "create .*debt.new"})
  void journalWritesNothingBeforeADebtIsOnTheDisk(String note) {
    sick.kill();
    sick.disk().removeAll();
    cluster.isolate(List.of(sick));
    sick.delays().hang(note);
    sick.start();

    cluster.pass(MINUTE);

    assertThat(sick.node().journal().orElseThrow().status().orElseThrow().writtenRecords())
        .isZero();
    sick.delays().end();
    cluster.reconnect();
    cluster.awaitServing(sick);
  }

  @Test
  void livenessStaysUpWhileTheDiskIsStalledEvenIfTicksStop() {
    stallJournal();
    ManualTime time = new ManualTime();
    Heartbeat stuck =
        new ScriptedHeart(
                sick.node().config().tick(), TestSecrets.verified(1), time, time, tick -> {})
            .heartbeat();
    time.advance(Duration.ofHours(1));

    HealthCheckResponse live = new HeartbeatCheck(stuck, sick.node().observer()).call();

    assertThat(stuck.alive()).isFalse();
    assertThat(live.getStatus()).isEqualTo(HealthCheckResponse.Status.UP);
    assertThat(live.getData().orElseThrow()).containsEntry("disk", "stalled");
  }

  @Test
  void candidateThatCannotBeStoredStopsTheRotationAndNothingElse() {
    healthy.delays().hang("sync keystore");

    assertThatThrownBy(() -> new Rotator(cluster).prepare(sick))
        .hasMessageContaining(healthy.wallet().toString());

    staysOpen(healthy, MINUTE);
    healthy.delays().end();
    cluster.pass(MINUTE);
    assertThat(Keystore.of(healthy).candidates()).isEmpty();
  }

  @Test
  void nodeStopsAlthoughItsDiskHangs() {
    sick.delays().hang(EVERYTHING);
    cluster.pass(MINUTE);

    sick.stop(() -> {});
    cluster.pass(Duration.ofSeconds(20));

    assertThat(sick.isRunning()).isFalse();
  }

  private void stallJournal() {
    sick.delays().hang(JOURNAL_SYNC);
    cluster
        .nodes()
        .begin(
            cluster.app().process(),
            Duration.ZERO,
            () -> cluster.sendPut(sick, "first", "a", false));
    cluster.pass(Duration.ofSeconds(10));
  }

  private void staysOpen(Machine node, Duration time) {
    for (long second = 0; second < time.toSeconds(); second++) {
      cluster.pass(SECOND);
      assertThat(node.isOpen()).as("open after %d s", second).isTrue();
    }
  }

  private Reply call(Machine node, String route, ObjectNode body) {
    return cluster
        .nodes()
        .within(cluster.app().process(), () -> cluster.app().call(node, "POST", route, body));
  }

  private List<Finding> findings(Machine node) {
    return cluster
        .status(node)
        .requiredAt("/node/findings")
        .valueStream()
        .map(Finding::parse)
        .toList();
  }

  private static String metrics(Machine node) {
    return new String(node.node().metrics().scrape(ScrapeFormat.TEXT), StandardCharsets.UTF_8);
  }
}
