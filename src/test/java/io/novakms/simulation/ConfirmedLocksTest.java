package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.LockCalls.keyRecords;
import static io.novakms.simulation.LockCalls.pending;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.Reason;
import io.novakms.store.KeyRecordName;
import io.novakms.store.RecordsUnderSecret;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promise {@code locked}, and what nodes must serve nevertheless. */
@Tag("ci")
class ConfirmedLocksTest {
  private static final String KEY = "agent";
  private static final String DISABLED = "key_disabled";

  /** A journal then takes about 20 seconds to open. */
  private static final Duration SLOW_READ = Duration.ofMillis(100);

  private ChangingCluster cluster;
  private LockCalls owner;
  private Machine a;
  private Machine b;
  private Machine c;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void memberThatOnlyOthersKnowIsPendingUntilTheNodeHasSeenIt() {
    start(3, Map.of());
    cluster.stall(a, Duration.ofSeconds(30));
    Machine added = cluster.add();
    added.start();
    awaitOpen(added);

    assertThat(pending(owner.disable(a, KEY))).containsExactly(added.wallet().address());

    pass(45);
    assertThat(pending(owner.disable(a, KEY))).isEmpty();
    assertEnforcesOnlyTheLock(added);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void returningMemberStaysClosedUntilItReachesOneThatStayed(boolean restarts) {
    start(3, Map.of());
    lockWithout(List.of(c));

    cluster.nodes().chain().comeBack(c.wallet());
    pass(30);
    if (restarts) {
      c.kill();
      c.start();
      pass(60);
    }

    assertThat(c.isClosedFor(Reason.AWAITING_SNAPSHOT)).isTrue();
    b.kill();
    cluster.reconnect();
    awaitOpen(c);
    assertEnforcesOnlyTheLock(c);

    a.kill();
    c.kill();
    c.start();
    awaitOpen(c);
  }

  @Test
  void memberThatWasRegisteredAnewWhileItWasDownStaysClosed() {
    start(3, Map.of());
    c.kill();
    lockWithout(List.of(c));

    cluster.nodes().register(c);
    pass(40);
    c.start();
    pass(60);

    assertThat(c.isClosedFor(Reason.AWAITING_SNAPSHOT)).isTrue();
  }

  @Test
  void returningMembersOpenWithoutOneThatStayedOnlyIfItIsDeclaredLost() {
    start(3, Map.of());
    lockWithout(List.of(b, c));

    List.of(b, c).forEach(node -> cluster.nodes().chain().comeBack(node.wallet()));
    pass(60);

    assertThat(List.of(b, c)).allMatch(node -> node.isClosedFor(Reason.AWAITING_SNAPSHOT));
    new Remedies(cluster).lost(b, a.wallet().address());
    awaitOpen(b);
    awaitOpen(c);
  }

  @Test
  void returningMemberIsNotOpenedByANativeOne() {
    start(3, Map.of());
    lockWithout(List.of(c));
    cluster.reconnect();
    cluster.nodes().addLegacyMember();
    List.of(a, b).forEach(Machine::kill);

    cluster.nodes().chain().comeBack(c.wallet());
    pass(60);

    assertThat(c.isClosedFor(Reason.AWAITING_SNAPSHOT)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oldCopyWaitsForAMemberThatReadsItsJournal(boolean givesOnlySnapshots) {
    start(3, Map.of());
    Machine copy = c.copy(9);
    assertThat(pending(owner.disable(a, KEY))).isEmpty();
    pass(10);
    if (givesOnlySnapshots) {
      a.refusedTypes().add("locks");
    }
    cluster.machines().forEach(Machine::kill);
    c.restoreFrom(copy);

    a.delays().slow("read journal-.*", SLOW_READ);
    List.of(a, c).forEach(Machine::start);
    pass(3);
    a.setListening(false);
    pass(8);
    a.setListening(true);
    assertThat(c.isClosedFor(Reason.AWAITING_LOCKS)).isTrue();

    for (int second = 0; second < 60 && !c.isOpen(); second++) {
      pass(1);
    }
    assertEnforcesOnlyTheLock(c);
  }

  @Test
  void memberThatWasDownGetsEveryPageOfLocksBeforeItOpens() {
    start(3, Map.of("SYNC_BATCH_SIZE", "1"));
    c.kill();
    assertThat(pending(owner.disable(a, KEY))).containsExactly(c.wallet().address());
    RecordsUnderSecret stored = a.node().store().under(a.offeredSecret().orElseThrow().hash());
    byte[] locks = stored.get(AppId.CLUSTER, "locks/2").orElseThrow().ciphertext();
    List.of(1, 3)
        .forEach(app -> stored.putKeyRecord(KeyRecordName.of("locks", AppId.of(app)), locks));
    pass(10);
    List.of(a, b).forEach(Machine::kill);
    List.of(a, b).forEach(node -> node.refusedTypes().addAll(List.of("snapshot_page", "repair")));
    c.refusedTypes().addAll(List.of("delta", "repair"));

    startAllWithSlowJournals(List.of(a, b), SLOW_READ);

    awaitOpen(c);
    assertThat(keyRecords(c)).contains("locks/1", "locks/2", "locks/3");
    assertEnforcesOnlyTheLock(c);
  }

  @Test
  void copyDoesNotCountTwiceThroughAMemberThatTookItsSnapshot() {
    start(3, Map.of());
    c.kill();
    ok(owner.disable(a, KEY));
    List.of(a, b).forEach(Machine::kill);
    b.disk().removeAll();
    cluster.renewWallet(b);
    pass(40);

    startAllWithSlowJournals(List.of(a), SLOW_READ);

    for (Machine node : List.of(b, c)) {
      awaitOpen(node);
      assertEnforcesOnlyTheLock(node);
    }
  }

  @Test
  void majorityOpensWithoutAMemberThatStillStarts() {
    start(3, Map.of());
    ok(owner.disable(a, KEY));
    cluster.machines().forEach(Machine::kill);

    startAllWithSlowJournals(List.of(c), Duration.ofSeconds(15));
    pass(8);

    assertThat(c.isClosedFor(Reason.JOURNAL_LOADING)).isTrue();
    assertEnforcesOnlyTheLock(a);
    assertEnforcesOnlyTheLock(b);
  }

  @Test
  void nodeWhosePeersAreSilentServesKeys() {
    start(3, Map.of());
    ok(owner.disable(a, KEY));
    cluster.isolate(List.of(a));
    a.kill();

    a.start();
    pass(19);

    assertEnforcesOnlyTheLock(a);
  }

  @Test
  void waitForAStartingMemberEndsAfterFiveMinutes() {
    start(2, Map.of());
    ok(owner.disable(a, KEY));
    cluster.machines().forEach(Machine::kill);

    startAllWithSlowJournals(List.of(b), Duration.ofMinutes(10));
    pass(290);

    assertThat(cluster.status(a).toString()).contains("still starting: [" + b.wallet());
    pass(20);
    assertEnforcesOnlyTheLock(a);
  }

  @Test
  void newerBackupBringsItsLockBackAfterAnyNumberOfChanges() {
    start(1, Map.of());
    Remedies operator = new Remedies(cluster);
    ok(owner.disable(a, "first"));
    BackupCalls.Backup older = operator.backUp(a);
    ok(owner.disable(a, KEY));
    BackupCalls.Backup newer = operator.backUp(a);
    a.kill();
    a.disk().removeAll();
    a.start();
    cluster.nodes().becomes(() -> a.isClosedFor(Reason.JOURNAL_LOST));
    assertThat(operator.restore(a, older)).isTrue();
    awaitOpen(a);
    ok(owner.disable(a, "other"));
    ok(owner.enable(a, "other"));

    assertThat(operator.restore(a, newer)).isTrue();
    pass(15);

    assertEnforcesOnlyTheLock(a);
    ok(owner.enable(a, KEY));
    assertThat(operator.restore(a, newer)).isTrue();
    pass(15);
    assertThat(owner.derive(a, KEY)).isEmpty();
  }

  /** Cuts off and removes the members, and has the others confirm a lock. */
  private void lockWithout(List<Machine> removed) {
    cluster.isolate(removed);
    removed.forEach(cluster::remove);
    pass(removed.size() == 1 ? 30 : 240);
    assertThat(pending(owner.disable(a, KEY))).isEmpty();
  }

  private void startAllWithSlowJournals(List<Machine> slow, Duration delay) {
    slow.forEach(node -> node.delays().slow("read journal-.*", delay));
    cluster.machines().forEach(Machine::start);
  }

  private void assertEnforcesOnlyTheLock(Machine node) {
    assertThat(owner.derive(node, KEY)).isEqualTo(DISABLED);
    assertThat(owner.derive(node, "other")).isEmpty();
  }

  private void start(int size, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("KMS_DATA_DIR", "/data");
    all.put("KMS_EMPTY_START", "ask");
    all.put("CHAIN_MAX_AGE_SECONDS", "120");
    cluster = new ChangingCluster(1, size, all);
    owner = new LockCalls(cluster);
    a = cluster.machines().get(0);
    b = cluster.machines().get(1 % size);
    c = cluster.machines().get(2 % size);
    pass(10);
  }

  private void awaitOpen(Machine node) {
    cluster.nodes().becomes(node::isOpen);
  }

  private void pass(int seconds) {
    cluster.pass(Duration.ofSeconds(seconds));
  }
}
