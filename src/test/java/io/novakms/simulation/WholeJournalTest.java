package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.Forgery;
import io.novakms.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While one of three members is down, the others count if their journals are whole. */
@Tag("ci")
@Tag("mutation")
class WholeJournalTest {
  private static final String LARGE = "v".repeat(20_000);
  private static final int TICK_SECONDS = 15;
  private static final int RETENTION_SECONDS = 240;

  @AutoClose private ChangingCluster cluster;
  private Remedies operator;
  private Machine a;
  private Machine b;
  private Machine c;
  private int claims;

  @BeforeEach
  void start() {
    cluster =
        new ChangingCluster(
            16,
            3,
            Map.of(
                "KMS_DATA_DIR",
                "/data",
                "KMS_EMPTY_START",
                "ask",
                "KMS_NODE_TICK_SECONDS",
                Integer.toString(TICK_SECONDS),
                "TOMBSTONE_RETENTION_MS",
                RETENTION_SECONDS + "000"));
    operator = new Remedies(cluster);
    a = cluster.machines().get(0);
    b = cluster.machines().get(1);
    c = cluster.machines().get(2);
    ok(cluster.put(a, "old", "v", false));
    pass(20);
  }

  @Test
  void memberCountsAfterAPowerCutDuringAWrite() {
    c.kill();
    for (int cut = 0; cut < 8 && tornBytes(b) == 0; cut++) {
      b.delays().hang("sync journal-.*");
      cluster
          .nodes()
          .begin(
              cluster.app().process(),
              Duration.ZERO,
              () -> cluster.sendPut(b, "last", LARGE, false));
      pass(1);
      b.cutPower();
      b.delays().end();
      open(b);
    }

    assertThat(tornBytes(b)).isPositive();
    assertServed();
  }

  /** The disk zeroes the end of an acknowledged write, which then looks unfinished. */
  @ParameterizedTest(name = "the note has the position: {0}")
  @ValueSource(booleans = {false, true})
  void zeroedSectorBeforeANotedOrReportedPositionIsALoss(boolean isNoted) {
    c.kill();
    ok(cluster.put(a, "last", LARGE, false));
    pass(isNoted ? 2 * TICK_SECONDS : 0);
    b.kill();
    if (isNoted) {
      a.kill();
    }
    String name = b.disk().segments().getFirst();
    int last = Forgery.framesOver(LARGE.length(), b.disk().content(name)).getFirst();
    b.disk().zeroSectorsFrom(name, last + 999);

    b.start();
    if (isNoted) {
      c.start();
    }
    pass(4 * TICK_SECONDS);

    assertThat(tornBytes(b)).isPositive();
    assertThat(operator.reportsLoss(b)).isTrue();
    assertThat(cluster.get(b, "last", false).status()).isEqualTo(503);
  }

  @Test
  void membersCountAfterAnOrderlyStopThatOutlastsTheRetention() {
    stopForLong(a, b, c);

    open(a, b);

    assertServed();
  }

  /** A and B see the same as after a crash of A, so such a member can't be allowed to vote. */
  @ParameterizedTest(name = "the other member kept running: {0}")
  @ValueSource(booleans = {false, true})
  void oldImageOfARunningMachineDoesNotVote(boolean isOnlyCutOff) {
    if (isOnlyCutOff) {
      cluster.isolate(List.of(b));
    } else {
      b.stop(() -> {});
    }
    pass(TICK_SECONDS);
    Machine image = a.copy(9);
    pass(RETENTION_SECONDS + 60);
    ok(cluster.put(c, "late", "v", false));
    List.of(a, c).forEach(Machine::kill);
    a.restoreFrom(image);
    cluster.reconnect();

    open(isOnlyCutOff ? new Machine[] {a} : new Machine[] {a, b});
    pass(2 * TICK_SECONDS);

    assertThat(cluster.get(b, "late", false).status()).isEqualTo(503);
  }

  @Test
  void memberThroughoutKeepsItsJournalAndCountsIfAnotherDiesAtItsReturn() {
    ok(cluster.put(a, "deleted", "v", false));
    pass(TICK_SECONDS);
    b.stop(() -> {});
    deleteForLong("deleted");

    b.start();
    while (b.node().journal().orElseThrow().position().isEmpty()) {
      cluster.pass(Duration.ofMillis(1));
    }
    c.kill();
    cluster.nodes().becomes(b::isOpen);

    assertServed();
    assertThat(isSetAside(b)).isFalse();
    assertThat(cluster.get(b, "deleted", false).status()).isEqualTo(404);
  }

  @ParameterizedTest(name = "an old copy, and not a deactivated member: {0}")
  @ValueSource(booleans = {false, true})
  void journalThatMissedAForgottenDeletionIsSetAside(boolean isOldCopy) {
    ok(cluster.put(a, "deleted", "v", false));
    pass(TICK_SECONDS);
    b.stop(() -> {});
    pass(TICK_SECONDS);
    Machine image = b.copy(9);
    if (isOldCopy) {
      open(b);
    } else {
      cluster.remove(b);
    }
    deleteForLong("deleted");
    assertThat(a.allRecords()).noneMatch(change -> change.record().key().equals("deleted"));
    if (isOldCopy) {
      b.kill();
      b.restoreFrom(image);
    } else {
      cluster.nodes().chain().comeBack(b.wallet());
      pass(2 * TICK_SECONDS);
    }

    if (isOldCopy) {
      startAndLoseAMemberDuringTheScan();
    }
    open(isOldCopy ? c : b);
    pass(4 * TICK_SECONDS);

    assertThat(isSetAside(b)).isTrue();
    assertThat(cluster.get(a, "deleted", false).status()).isEqualTo(404);
  }

  @Test
  void lastMemberToReturnFromALongStopKeepsItsJournal() {
    stopForLong(a, b, c);
    open(a, b);
    pass(2 * TICK_SECONDS);

    open(c);
    pass(4 * TICK_SECONDS);

    assertThat(isSetAside(c)).isFalse();
    assertThat(cluster.isSettled()).isTrue();
  }

  @Test
  void restoreIsRememberedAcrossRestarts() {
    BackupCalls.Backup backup = operator.backUp(a);
    cluster.machines().forEach(Machine::kill);
    for (Machine node : List.of(a, b)) {
      node.disk().removeAll();
      node.start();
    }
    pass(60);
    assertThat(operator.restore(a, backup)).isTrue();
    assertServed();

    List.of(a, b).forEach(Machine::cutPower);
    open(a, b);

    assertServed();
  }

  @Test
  void consentIsRememberedEvenIfTheNodeHadReachedNoMemberYet() {
    List.of(a, c).forEach(Machine::kill);
    loseDisk(b);
    b.delays().slow("write journal-.*", Duration.ofSeconds(5));
    operator.lost(b, "self");
    b.cutPower();
    b.delays().end();

    open(a, b);

    assertServed();
  }

  /** B and C held a value that A lacks. The consent at B must not make anyone forget it. */
  @Test
  void memberThatWasGivenUpStillBringsItsValuesBack() {
    cluster.isolate(List.of(a));
    ok(cluster.put(b, "late", "v", false));
    c.kill();
    b.kill();
    cluster.reconnect();
    loseDisk(b);
    operator.lost(b, "self");
    assertServed();
    b.kill();
    open(b);
    assertServed();
    assertThat(operator.backUp(a).missing()).isPresent();
    pass(RETENTION_SECONDS + 60);

    open(c);
    pass(4 * TICK_SECONDS);

    ok(cluster.get(a, "late", false));
  }

  private void stopForLong(Machine... nodes) {
    List.of(nodes).forEach(node -> node.stop(() -> {}));
    pass(RETENTION_SECONDS + 60);
  }

  private void startAndLoseAMemberDuringTheScan() {
    b.delays().slow("read journal-.*", Duration.ofSeconds(5));
    b.start();
    cluster.nodes().becomes(() -> b.isClosedFor(Reason.JOURNAL_LOADING));
    c.kill();
    pass(2 * TICK_SECONDS);
    b.delays().end();
    pass(2 * TICK_SECONDS);
  }

  private void deleteForLong(String key) {
    AppClient app = cluster.app();
    ok(
        cluster
            .nodes()
            .within(app.process(), () -> app.call(a, "DELETE", "/kms/data", DataCalls.key(key))));
    pass(2 * RETENTION_SECONDS);
  }

  private static boolean isSetAside(Machine node) {
    return node.disk().files().stream().anyMatch(name -> name.startsWith("former-"));
  }

  private void loseDisk(Machine node) {
    if (node.isRunning()) {
      node.kill();
    }
    node.disk().removeAll();
    node.start();
    pass(4 * TICK_SECONDS);
  }

  private void assertServed() {
    pass(2 * TICK_SECONDS);
    for (Machine node : List.of(a, b)) {
      ok(cluster.put(node, "plain", "v", false));
      ok(cluster.put(node, "claim-" + ++claims, "v", true));
      ok(cluster.get(node, "old", false));
      assertThat(cluster.get(node, "never", false).status()).isEqualTo(404);
      assertThat(cluster.getOwn(node, "never").status()).isEqualTo(404);
    }
  }

  private void open(Machine... nodes) {
    List.of(nodes).forEach(Machine::start);
    cluster.nodes().becomes(() -> List.of(nodes).stream().allMatch(Machine::isOpen));
  }

  private static long tornBytes(Machine node) {
    return node.node().journal().orElseThrow().status().orElseThrow().tornBytes();
  }

  private void pass(int seconds) {
    cluster.pass(Duration.ofSeconds(seconds));
  }
}
