package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.LockCalls.keyRecords;
import static io.novakms.simulation.LockCalls.pending;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.Reason;
import io.novakms.node.Finding;
import io.novakms.node.NodeFindings;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.DeployedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The start of key records, and locks beside members that are native or run release 1.11.0. */
@Tag("ci")
@Tag("mutation")
class LocksBesideOlderMembersTest {
  private static final Map<String, String> JOURNALS = Map.of("KMS_DATA_DIR", "/data");
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String FINDING = "member_ignores_locks";

  private ChangingCluster cluster;
  private LockCalls owner;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void nothingIsWrittenUntilAllMembersAreUpgradedAtOnceAndThenItStaysOn() {
    start(0, JOURNALS);
    for (int i = 0; i < 3; i++) {
      cluster.add().runPreviousRelease(true);
    }
    cluster.nodes().serving();
    cluster.awaitSettled();
    upgrade(node(0));
    upgrade(node(1));

    Reply refused = owner.disable(node(0), "agent");
    assertThat(refused.code()).isEqualTo("upgrade_pending");
    assertThat(refused.message()).contains(node(2).wallet().address());

    // The last statement that the first node has of this one is that of the new release.
    node(1).kill();
    upgrade(node(2));
    node(1).runPreviousRelease(true);
    node(1).start();
    cluster.pass(MINUTE);
    assertThat(cluster.machines()).allMatch(node -> keyRecords(node).isEmpty());

    upgrade(node(1));
    assertThat(cluster.machines()).allMatch(node -> keyRecords(node).contains("started/0"));
    node(2).kill();
    upgrade(node(0));
    // A restarted member takes part in claims only once it has heard from both others.
    assertThat(owner.disable(node(0), "agent").code()).isEqualTo("undecided");
  }

  @Test
  void previousReleaseServesWithoutKeyRecordsAndPreventsTheFirstLock() {
    start(2, Map.of());
    ok(owner.disable(node(0), "agent"));
    ok(owner.enable(node(0), "agent"));
    ok(cluster.put(node(0), "key", "value", false));

    Machine older = addPrevious();
    cluster.awaitSettled();
    ok(owner.send(node(0), "locks/list", LockCalls.object()));
    cluster.pass(MINUTE.multipliedBy(3));

    ok(cluster.getOwn(older, "key"));
    assertThat(keyRecords(older)).isEmpty();
    assertThat(node(0).node().repair().isComplete()).isTrue();
    assertThat(findings(node(0))).doesNotContain(FINDING);
    Reply refused = owner.disable(node(0), "agent");
    assertThat(refused.code()).isEqualTo("upgrade_pending");
    assertThat(refused.message()).contains(older.wallet().address());
  }

  @Test
  void previousReleaseGetsNoSecretWhileALockExists() {
    start(3, Map.of());
    ok(owner.disable(node(0), "agent"));

    Machine older = addPrevious();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(cluster.status(older).at("/node/master_secret_initialized").asString())
        .isEqualTo("false");
    assertThat(cluster.machines()).anyMatch(node -> findings(node).contains(FINDING));
    ok(owner.enable(node(0), "agent"));
    cluster.awaitServing(older);
    assertThat(cluster.machines()).noneMatch(node -> findings(node).contains(FINDING));
  }

  @Test
  void memberThatGoesBackWithItsSecretGetsNoDataUntilItIsUpgraded() {
    start(3, JOURNALS);
    ok(owner.disable(node(0), "agent"));
    Machine older = node(2);
    older.kill();
    older.disk().removeAll();
    older.runPreviousRelease(true);
    older.start();
    cluster.pass(MINUTE);

    ok(cluster.put(node(0), "key", "value", false));
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(older.isOpen()).isFalse();
    assertThat(older.allRecords()).isEmpty();
    assertThat(findings(node(0))).contains(FINDING);
    assertThat(pending(owner.disable(node(0), "other"))).containsExactly(older.wallet().address());
    upgrade(older);
    cluster.awaitServing(older);
    assertThat(owner.derive(older, "other")).isEqualTo("key_disabled");
  }

  @Test
  void nodeThatLacksItsSnapshotDoesNotHandOutTheSecret() {
    start(3, Map.of());
    ok(owner.disable(node(0), "agent"));
    for (Machine node : cluster.machines()) {
      node.refusedTypes().addAll(List.of("snapshot_page", "repair", "delta"));
    }
    Machine empty = cluster.add();
    empty.refusedTypes().addAll(List.of("repair", "delta"));
    empty.start();
    cluster.nodes().becomes(() -> empty.isClosedFor(Reason.AWAITING_SNAPSHOT));

    Machine older = addPrevious();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(keyRecords(empty)).isEmpty();
    assertThat(cluster.status(older).at("/node/master_secret_initialized").asString())
        .isEqualTo("false");
  }

  @Test
  void snapshotOfThePreviousReleaseIsTheLastResort() {
    start(2, Map.of());
    cluster.pass(MINUTE);
    Machine older = addPrevious();
    cluster.awaitSettled();

    // By then no claim carries a key record any more.
    cluster.pass(MINUTE.multipliedBy(11));
    Machine slow = node(0);
    cluster
        .nodes()
        .network()
        .intercept(
            slow,
            (from, request, answer) ->
                slow.process()
                    .after(Duration.ofMillis(300), () -> slow.answer(from, request, answer)));

    node(1).kill();
    node(1).refusedTypes().addAll(List.of("repair", "delta"));
    slow.refusedTypes().add("repair");
    node(1).start();
    cluster.nodes().becomes(node(1)::isOpen);

    assertThat(keyRecords(node(1))).contains("started/0");
    assertThat(keyRecords(older)).isEmpty();
  }

  @Test
  void nativeMemberGetsValuesOnlyWhileNoLockExistsAndNeverAKeyRecord() {
    start(3, Map.of());
    AppId app = cluster.app().app();
    ok(owner.disable(node(0), "agent"));
    ok(cluster.put(node(0), "key", "value", false));

    DeployedNode legacy = cluster.nodes().addLegacyMember();
    cluster.pass(MINUTE.multipliedBy(3));

    assertThat(legacy.get(app, "key")).isEmpty();
    assertThat(findings(node(0))).contains(FINDING);
    assertThat(pending(owner.enable(node(0), "agent"))).isEmpty();
    cluster.nodes().becomes(() -> legacy.get(app, "key").isPresent());
    assertThat(legacy.get(AppId.CLUSTER, "locks/2")).isEmpty();
  }

  private void start(int size, Map<String, String> settings) {
    cluster = new ChangingCluster(161, size, settings);
    owner = new LockCalls(cluster);
  }

  private Machine addPrevious() {
    Machine added = cluster.add();
    added.runPreviousRelease(true);
    added.start();
    return added;
  }

  private void upgrade(Machine node) {
    node.kill();
    node.runPreviousRelease(false);
    node.start();
    cluster.pass(MINUTE);
  }

  private List<String> findings(Machine node) {
    return NodeFindings.of(node.node().observer(), cluster.snapshot(node), node.node().config())
        .stream()
        .map(Finding::code)
        .toList();
  }

  private Machine node(int index) {
    return cluster.machines().get(index);
  }
}
