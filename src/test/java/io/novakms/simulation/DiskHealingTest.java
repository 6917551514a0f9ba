package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.debt.StoreTrust;
import io.novakms.journal.Forgery;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promise {@code contained} for a journal that fails or rots, while a node runs or before. */
@Tag("ci")
class DiskHealingTest {
  private static final Duration TWO_TICKS = Duration.ofSeconds(10);
  private static final Duration HEALING = Duration.ofSeconds(30);
  private static final Duration START = Duration.ofSeconds(70);
  private static final List<String> KEYS = IntStream.range(0, 8).mapToObj(n -> "k" + n).toList();

  private ChangingCluster cluster;
  private Remedies operator;
  private List<Machine> all;
  private Machine first;

  @AfterEach
  void end() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void nodesWhoseDisksFailedOnceHoldWritesAgain(int size) {
    start(size, Map.of());
    JournalPosition before = position(first);
    long openings = first.node().gate().openings();

    all.forEach(node -> node.disk().failNext("sync journal-.*"));
    assertThat(cluster.put(first, "during", "a", false).code()).isEqualTo("not_replicated");
    cluster.pass(HEALING);

    all.forEach(node -> DataCalls.ok(cluster.put(node, "after", "a", false)));
    assertThat(before.isBefore(position(first))).isTrue();
    assertThat(first.node().gate().openings()).isEqualTo(openings);
    all.forEach(Machine::cutPower);
    restart(all, node -> {});
    assertWhole();
    assertThat(status(first, "after")).isEqualTo(200);
  }

  @Test
  void healedNodeConfirmsAbsencesAndDecidesWritesWhileAMemberIsDown() {
    start(3, Map.of());
    Machine healed = all.get(1);
    all.get(2).kill();

    healed.disk().failNext("sync journal-.*");
    cluster.put(healed, "during", "a", false);
    cluster.pass(HEALING);

    assertThat(status(healed, "never")).isEqualTo(404);
    DataCalls.ok(cluster.put(healed, "lock", "a", true));
  }

  @Test
  void journalFromBeforeAHealingIsAnOldCopy() {
    start(1, Map.of());
    first.disk().failNext("sync journal-.*");
    cluster.put(first, "during", "a", false);
    SimulatedDisk failed = first.disk().copy();
    cluster.pass(HEALING);
    DataCalls.ok(cluster.put(first, "after", "a", false));
    cluster.pass(TWO_TICKS);

    restart(all, node -> node.disk().overwriteWith(failed));

    assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
  }

  @Test
  void listAtANodeThatMissesChangesIsNotCalledComplete() {
    start(3, Map.of("SYNC_INTERVAL_SECONDS", "10"));
    assertThat(isListComplete(first)).isTrue();
    first.failDisk(1);
    cluster.put(first, "other", "a", false);

    DataCalls.ok(delete(all.get(1), "k1"));
    cluster.pass(Duration.ofSeconds(20));
    assertThat(isListComplete(first)).isFalse();

    first.failDisk(0);
    cluster.pass(HEALING);
    assertThat(isListComplete(first)).isTrue();
  }

  @Test
  void debtorKeepsServingWhileItsDiskFails() {
    start(1, Map.of());
    restart(all, node -> damageRecord(node, 2));

    first.failDisk(1);
    first.node().bean(StoreTrust.class).vanished();
    for (int second = 0; second < 60; second++) {
      cluster.pass(Duration.ofSeconds(1));
      assertThat(status(first, "k0")).as("after %d s", second).isEqualTo(200);
    }

    first.failDisk(0);
    cluster.pass(HEALING);
    assertThat(cluster.snapshot(first).journal().takesRecords()).isTrue();
    assertInDebt(first);
  }

  @Test
  void flippedBitInTheNotedPositionsPutsNoOtherMemberInDebt() {
    start(3, Map.of());
    all.forEach(Machine::kill);
    String noted = new String(first.disk().content("positions"), StandardCharsets.US_ASCII);
    // The first line now has generation 1 in place of 0.
    first.disk().flip("positions", noted.indexOf("/0/") + 1);

    String accused = noted.split(" ")[1];
    restart(
        all.stream()
            .filter(node -> node == first || node.wallet().address().equals(accused))
            .toList(),
        node -> {});

    assertThat(all).filteredOn(Machine::isRunning).hasSize(2).noneMatch(operator::reportsLoss);
  }

  @Test
  void nodeKeepsServingWhileItsDiskFailsAndHealsWhenItReturns() {
    start(1, Map.of());
    long bytes = bytesOf(first.disk());

    first.failDisk(1);
    cluster.put(first, "during", "a", false);
    cluster.pass(Duration.ofMinutes(5));
    assertThat(status(first, KEYS.get(0))).isEqualTo(200);
    assertThat(cluster.snapshot(first).takesWrites()).isFalse();
    first.failDisk(0.3);
    cluster.pass(Duration.ofMinutes(5));
    first.failDisk(0);
    cluster.pass(HEALING);

    DataCalls.ok(cluster.put(first, "after", "a", false));
    assertThat(first.disk().files()).noneMatch(name -> name.startsWith("former-"));
    assertThat(bytesOf(first.disk())).isLessThan(2 * bytes);
    assertWhole();
  }

  @ParameterizedTest
  @ValueSource(strings = {"fails", "is full", "hangs"})
  void nodeWithABrokenDiskServesNoOutdatedValue(String fault) {
    start(3, Map.of());
    Machine healthy = all.get(1);
    switch (fault) {
      case "fails" -> first.failDisk(1);
      case "hangs" -> first.delays().hang("sync journal-.*");
      default -> {
        first.disk().copiesOnWrite();
        first.disk().setFull(true);
      }
    }
    DataCalls.ok(cluster.put(healthy, "other", "a", false));
    cluster.pass(Duration.ofMinutes(7));

    DataCalls.ok(cluster.put(healthy, "k0", "new", false));
    DataCalls.ok(delete(healthy, "k1"));
    cluster.pass(TWO_TICKS);

    AppClient.Reply changed = cluster.get(first, "k0", false);
    assertThat(changed.isOk() ? DataCalls.text(changed) : changed.status()).isIn("new", 503);
    assertThat(status(first, "k1")).isIn(404, 503);
    assertThat(status(first, "k2")).isEqualTo(200);
    cluster.isolate(List.of(first));
    assertThat(status(first, "k2")).isEqualTo(200);

    cluster.reconnect();
    first.failDisk(0);
    first.delays().end();
    first.disk().setFull(false);
    cluster.pass(HEALING);
    assertThat(DataCalls.text(cluster.get(first, "k0", false))).isEqualTo("new");
    assertThat(status(first, "k1")).isEqualTo(404);
  }

  @Test
  void readsOfABatchShareTheirCheckForOutdatedValues() {
    start(3, Map.of());
    ObjectNode puts = JsonNodeFactory.instance.objectNode();
    ObjectNode gets = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < 100; i++) {
      puts.withArray("operations").add(DataCalls.value("row" + i, "a").put("op", "put"));
      gets.withArray("operations").add(DataCalls.key("row" + i).put("op", "get"));
    }
    DataCalls.ok(call(first, "POST", "/kms/batch", puts));
    first.failDisk(1);
    cluster.put(first, "other", "a", false);
    DataCalls.ok(cluster.put(all.get(1), "row50", "new", false));
    cluster.nodes().network().spread(Duration.ofMillis(200), 100);

    AppClient.Reply batch = call(first, "POST", "/kms/batch", gets);

    assertThat(batch.body().path("results").valueStream().map(one -> one.path("status").asInt()))
        .containsExactlyElementsOf(
            IntStream.range(0, 100).mapToObj(i -> i == 50 ? 503 : 200).toList());
  }

  @Test
  void secondFailedDiskDoesNotBringOutdatedValuesBack() {
    start(3, Map.of());
    first.failDisk(1);
    cluster.put(first, "other", "a", false);
    DataCalls.ok(cluster.put(all.get(1), "k0", "new", false));
    all.get(1).failDisk(1);
    cluster.put(all.get(2), "other", "a", false);
    cluster.pass(TWO_TICKS);

    assertThat(status(first, "k0")).isEqualTo(503);
    assertThat(all).allMatch(node -> status(node, "k1") == 200);
  }

  @Test
  void journalThatHealsAfterARotationNeedsNoConsentAtTheNextStart() {
    start(1, Map.of());
    new Rotator(cluster).rotate(first);

    first.disk().failNext("sync journal-.*");
    cluster.put(first, "during", "a", false);
    cluster.pass(HEALING);

    restart(all, node -> {});
    assertWhole();
  }

  @Test
  void debtorWhoseDiskFailedOnceHealsAndStaysInDebt() {
    start(1, Map.of());
    restart(all, node -> damageRecord(node, 2));

    first.disk().failNext("sync journal-.*");
    // A debtor takes no writes, but its journal takes a new incarnation.
    first.node().bean(StoreTrust.class).vanished();
    cluster.pass(HEALING);

    assertThat(cluster.snapshot(first).journal().takesRecords()).isTrue();
    assertThat(status(first, "k0")).isEqualTo(200);
    assertInDebt(first);
  }

  @Test
  void bitThatFlipsUnderARunningNodeIsRepairedFromMemory() {
    start(1, Map.of("TOMBSTONE_RETENTION_MS", "240000"));
    String damaged = damageRecord(first, 2);

    cluster.pass(Duration.ofMinutes(5));

    assertThat(first.disk().files()).noneMatch(name -> name.endsWith(damaged));
    restart(all, node -> {});
    assertWhole();
  }

  @Test
  void damagedJournalTakesWritesUntilThereIsRoomForACopy() {
    start(1, Map.of());
    String damaged = first.disk().segments().get(0);
    first.disk().leaveFree(1_000);
    first.disk().flip(damaged, 90);

    cluster.pass(TWO_TICKS);
    DataCalls.ok(cluster.put(first, "during", "a", false));
    assertThat(cluster.status(first).at("/node/findings").findValuesAsText("code"))
        .contains("disk_damaged");

    first.disk().setFull(false);
    cluster.pass(HEALING);
    assertThat(first.disk().files()).doesNotContain(damaged);
    assertThat(cluster.status(first).at("/node/findings").findValuesAsText("code"))
        .doesNotContain("disk_damaged");
  }

  @Test
  void damageAtAStartHealsFromTheOthersAndKeepsTheFiles() {
    start(3, Map.of());
    first.kill();
    String damaged = damageRecord(first, 2);
    byte[] content = first.disk().content(damaged);

    restart(List.of(first), node -> {});

    assertWhole();
    assertThat(first.disk().files())
        .filteredOn(name -> name.startsWith("former-") && name.endsWith(damaged))
        .singleElement()
        .satisfies(name -> assertThat(first.disk().content(name)).isEqualTo(content));
  }

  @Test
  void oldJournalWithAnUnreadableDeletionDoesNotBringTheValueBack() {
    start(3, Map.of("TOMBSTONE_RETENTION_MS", "240000"));
    Machine down = all.get(2);
    String segment = first.disk().segments().get(0);
    int earlier = Forgery.framesOver(0, first.disk().content(segment)).size();
    DataCalls.ok(delete(all.get(1), "k1"));
    cluster.pass(Duration.ofSeconds(1));
    List<Integer> frames = Forgery.framesOver(0, first.disk().content(segment));
    DataCalls.ok(cluster.put(first, "later", "a", false));
    cluster.pass(START);
    first.kill();
    frames.subList(earlier, frames.size()).forEach(at -> first.disk().flip(segment, at + 40));
    cluster.pass(Duration.ofMinutes(5));
    down.kill();

    restart(List.of(first), node -> {});
    restart(List.of(down), node -> {});

    cluster.awaitSettled();
    assertThat(all).allMatch(node -> cluster.get(node, "k1", true).status() == 404);
    assertThat(status(first, "later")).isEqualTo(200);
  }

  @Test
  void noRecordOfADamagedJournalIsUsedIfTheOthersCanReplaceIt() {
    start(3, Map.of());
    cluster.isolate(List.of(first));
    assertThat(cluster.put(first, "local", "a", false).status()).isEqualTo(503);

    restart(List.of(first), node -> damageRecord(node, 2));

    assertWhole();
    assertThat(all).allMatch(node -> status(node, "local") == 404);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneBitAtEachNodeLosesNoValueAndNeedsOneConsent(boolean isInHeader) {
    start(3, Map.of());

    restart(
        all,
        node -> {
          if (isInHeader) {
            node.disk().flip(node.disk().segments().get(0), 90);
          } else {
            damageRecord(node, 2 + all.indexOf(node));
          }
        });

    for (Machine node : all) {
      assertThat(KEYS).allMatch(key -> status(node, key) == 200);
      assertInDebt(node);
    }
    operator.lost(all.get(1), "self");
    assertThat(all.get(1).node().catchUp().status().waitingFor()).isEmpty();
    assertWhole();
    DataCalls.ok(cluster.put(first, "lock", "a", true));
  }

  @Test
  void salvagedJournalNeedsNoConsentOnceTheOthersAreBack() {
    start(3, Map.of());
    Machine down = all.get(2);
    down.kill();

    restart(List.of(first), node -> damageRecord(node, 2));
    assertThat(KEYS).allMatch(key -> status(first, key) == 200);
    assertInDebt(first);

    restart(List.of(down), node -> {});
    assertWhole();
  }

  @Test
  void intactRecordsAreUsedIfTheirOnlyOtherHolderWasRemoved() {
    start(3, Map.of());
    cluster.isolate(List.of(all.get(2)));
    DataCalls.ok(cluster.put(first, "acknowledged", "a", false));
    first.kill();
    all.get(1).kill();
    cluster.reconnect();
    cluster.remove(all.get(1));
    cluster.pass(HEALING);

    restart(List.of(first), node -> damageRecord(node, 2));

    assertThat(status(first, "acknowledged")).isEqualTo(200);
  }

  @Test
  void damagedHeaderOfAWalletThatIsStillRegisteredDoesNotKeepItsSuccessorClosed() {
    start(3, Map.of());

    restart(
        List.of(first),
        node -> {
          node.disk().flip(node.disk().segments().get(0), 90);
          node.renewKeys();
          node.forgetSecrets();
          cluster.nodes().register(node);
        });

    assertThat(KEYS).allMatch(key -> status(first, key) == 200);
    assertThat(first.disk().files()).noneMatch(name -> name.startsWith("former-"));
  }

  @Test
  void consentToDamageDoesNotCoverAMembersMissingVolume() {
    start(3, Map.of());
    Machine unmounted = all.get(2);

    restart(
        all,
        node -> {
          if (node == unmounted) {
            node.disk().removeAll();
          } else {
            damageRecord(node, 2);
          }
        });
    operator.lost(first, "self");

    assertThat(operator.reportsLoss(all.get(1))).isFalse();
    assertThat(operator.reportsLoss(unmounted)).isTrue();
  }

  @Test
  void debtOfDamageSurvivesRestartsAndEndsWithAnIntactCopy() {
    start(1, Map.of());
    first.kill();
    SimulatedDisk intact = first.disk().copy();

    restart(all, node -> damageRecord(node, 2));
    restart(all, node -> {});
    assertThat(KEYS).filteredOn(key -> status(first, key) == 200).hasSize(KEYS.size() - 1);
    assertInDebt(first);

    restart(all, node -> node.disk().overwriteWith(intact));
    assertWhole();
  }

  @Test
  void consentToDamageSurvivesAnImmediateRestart() {
    start(1, Map.of());
    restart(all, node -> damageRecord(node, 2));

    operator.lost(first, "self");
    DataCalls.ok(cluster.put(first, "after", "a", false));
    restart(all, node -> {});

    assertThat(operator.reportsLoss(first)).isFalse();
    assertThat(status(first, "never")).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ask", "accept"})
  void hostThatForgesDamageAndRemovesEveryMarkGetsNoAbsence(String emptyStart) {
    start(1, Map.of("KMS_EMPTY_START", emptyStart));
    byte[] secret = InsecureSecretAccess.bytes(first.offeredSecret().orElseThrow().secret());

    restartWithNewWallet(secret, node -> damageRecord(node, 2));
    for (int start = 0; start < 2; start++) {
      assertThat(KEYS).map(key -> status(first, key)).containsOnly(200, 503).containsOnlyOnce(503);
      assertInDebt(first);
      restartWithNewWallet(secret, DiskHealingTest::keepOnlyOwnSegments);
    }

    operator.lost(first, "self");
    cluster.pass(Duration.ofMinutes(3));
    restartWithNewWallet(secret, node -> {});
    assertThat(KEYS).map(key -> status(first, key)).containsOnly(200, 404).containsOnlyOnce(404);
  }

  @Test
  void damageThatLeavesNoRecordDoesNotOpenTheGate() {
    start(1, Map.of());

    restart(
        all,
        node -> List.of(90, 91).forEach(at -> node.disk().flip(node.disk().segments().get(0), at)));

    assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
  }

  private void start(int size, Map<String, String> more) {
    Map<String, String> settings =
        new HashMap<>(Map.of("KMS_DATA_DIR", "/data", "KMS_EMPTY_START", "ask"));
    settings.putAll(more);
    cluster = new ChangingCluster(77, size, settings);
    operator = new Remedies(cluster);
    all = cluster.machines();
    first = all.get(0);
    for (String key : KEYS) {
      DataCalls.ok(cluster.put(first, key, "a".repeat(1_000), false));
      cluster.pass(Duration.ofSeconds(1));
    }
    cluster.pass(TWO_TICKS);
  }

  /** Flips a bit in the value with that index in the node's first segment, and returns its name. */
  private static String damageRecord(Machine node, int index) {
    String name = node.disk().segments().get(0);
    node.disk().flip(name, Forgery.framesOver(1_000, node.disk().content(name)).get(index) + 500);
    return name;
  }

  /** Removes all files but the segments of the wallet that last ran there. */
  private static void keepOnlyOwnSegments(Machine node) {
    String own = "journal-" + node.wallet().address().substring(2, 18);
    try {
      for (String name : node.disk().files()) {
        if (!name.startsWith(own) || !name.endsWith(".segment")) {
          node.disk().delete(name);
        }
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static JournalPosition position(Machine node) {
    return node.node().journal().orElseThrow().position().orElseThrow();
  }

  private static long bytesOf(SimulatedDisk disk) {
    return disk.segments().stream().mapToLong(name -> disk.content(name).length).sum();
  }

  private void restart(List<Machine> nodes, Consumer<Machine> meanwhile) {
    nodes.stream().filter(Machine::isRunning).forEach(Machine::kill);
    nodes.forEach(meanwhile);
    cluster.reconnect();
    nodes.forEach(Machine::start);
    cluster.pass(START);
  }

  private void restartWithNewWallet(byte[] secret, Consumer<Machine> meanwhile) {
    restart(all, meanwhile.andThen(cluster::renewWallet));
    MasterSecret again = MasterSecret.of(secret.clone());
    first.node().secret().recovered(again, again.hash());
    cluster.pass(HEALING);
  }

  private AppClient.Reply delete(Machine node, String key) {
    return call(node, "DELETE", "/kms/data", DataCalls.key(key));
  }

  private AppClient.Reply call(Machine node, String method, String route, ObjectNode body) {
    AppClient app = cluster.app();
    return cluster.nodes().within(app.process(), () -> app.call(node, method, route, body));
  }

  private boolean isListComplete(Machine node) {
    AppClient app = cluster.app();
    AppClient.Reply list = cluster.nodes().within(app.process(), () -> app.get(node, "/kms/data"));
    return list.body().required("complete").asBoolean();
  }

  private int status(Machine node, String key) {
    return cluster.get(node, key, false).status();
  }

  private void assertInDebt(Machine node) {
    assertThat(node.node().observer().dataProblem().orElseThrow())
        .containsPattern("damaged, and about [0-9]+ bytes");
    assertThat(status(node, "never")).isEqualTo(503);
    assertThat(cluster.put(node, "new", "a", false).status()).isEqualTo(503);
  }

  private void assertWhole() {
    cluster.awaitSettled();
    for (Machine node : all) {
      assertThat(operator.reportsLoss(node)).isFalse();
      assertThat(KEYS).allMatch(key -> status(node, key) == 200);
      assertThat(status(node, "never")).isEqualTo(404);
    }
  }
}
