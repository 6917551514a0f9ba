package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.debt.StoreTrust;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Reason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The promise {@code contained} for a journal that fails or rots while its node runs. */
@Tag("ci")
class DiskHealingTest extends EightValues {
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
    // The first comparisons race with the key records that a new cluster writes.
    cluster.pass(Duration.ofSeconds(20));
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
    startWithDebtor();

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

    AppClient.Reply changed = cluster.getOwn(first, "k0");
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
      gets.withArray("operations")
          .add(DataCalls.key("row" + i).put("op", "get").put("local", true));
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
    startWithDebtor();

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
    assertThat(cluster.status(first).at("/node/findings").findValuesAsString("code"))
        .contains("disk_damaged");

    first.disk().setFull(false);
    cluster.pass(HEALING);
    assertThat(first.disk().files()).doesNotContain(damaged);
    assertThat(cluster.status(first).at("/node/findings").findValuesAsString("code"))
        .doesNotContain("disk_damaged");
  }

  /** These scenes are about a node's own copy. {@link FreshReadCostTest} has the default reads. */
  @Override
  int status(Machine node, String key) {
    return cluster.getOwn(node, key).status();
  }
}
