package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.LockCalls.keyRecords;
import static io.novakms.simulation.LockCalls.pending;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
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

/** The start of key records, and locks beside native members. */
@Tag("ci")
@Tag("mutation")
class LocksBesideNativeMembersTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String FINDING = "member_ignores_locks";

  private ChangingCluster cluster;
  private LockCalls owner;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void nothingIsWrittenUntilTheNativeMemberHasLeftAndThenItStaysOn() {
    start(0, Map.of());
    for (int i = 0; i < 3; i++) {
      cluster.add();
    }
    Wallet legacy = cluster.nodes().servingBesideNativeMember();
    cluster.pass(MINUTE.multipliedBy(2));

    Reply refused = owner.disable(node(0), "agent");
    assertThat(refused.code()).isEqualTo("upgrade_pending");
    assertThat(refused.message()).contains(legacy.address());
    assertThat(cluster.machines()).allMatch(node -> keyRecords(node).isEmpty());

    cluster.nodes().removeLegacyMembers();
    cluster.pass(MINUTE.multipliedBy(3));
    assertThat(cluster.machines()).allMatch(node -> keyRecords(node).contains("started/0"));

    node(2).kill();
    node(0).kill();
    node(0).start();
    cluster.pass(MINUTE);
    ok(owner.disable(node(0), "agent"));
  }

  @Test
  void silentMemberDoesNotPreventTheFirstLockOfANewCluster() {
    Machine absent = startBesideAnAbsentMember(Map.of());
    assertThat(cluster.status(node(0)).at("/node/verdict").toString())
        .doesNotContain("upgrade_pending");

    Reply locked = owner.disable(node(0), "agent");

    ok(locked);
    assertThat(LockCalls.pending(locked)).containsExactly(absent.wallet().toString());
    assertThat(owner.use(node(1), "/kms/derive", LockCalls.object().put("path", "agent")).code())
        .isEqualTo("key_disabled");
  }

  @Test
  void silentMemberPreventsTheFirstLockIfTheSettingsAdmitNativeOnes() {
    Machine absent = startBesideAnAbsentMember(SimulatedSettings.ANY_KEY);

    Reply refused = owner.disable(node(0), "agent");

    assertThat(refused.code()).isEqualTo("upgrade_pending");
    assertThat(refused.message()).contains(absent.wallet().toString());
  }

  private Machine startBesideAnAbsentMember(Map<String, String> settings) {
    start(0, settings);
    List<Machine> running = List.of(cluster.add(), cluster.add());
    Machine absent = cluster.add();
    cluster.pass(MINUTE);
    cluster.machines().forEach(Machine::start);
    cluster.nodes().becomes(() -> node(0).offeredSecret().isPresent());
    absent.kill();
    cluster.nodes().becomes(() -> running.stream().allMatch(Machine::isOpen));
    // The second member began empty, so it needs either the third one or this declaration.
    new Remedies(cluster).lost(node(1), absent.wallet().toString());
    cluster.pass(MINUTE);
    assertThat(running).allMatch(node -> keyRecords(node).isEmpty());
    return absent;
  }

  @Test
  void nativeMemberPreventsTheFirstLock() {
    start(3, Map.of());
    ok(owner.disable(node(0), "agent"));
    ok(owner.enable(node(0), "agent"));
    cluster.nodes().addLegacyMember();
    cluster.pass(MINUTE.multipliedBy(3));

    ok(owner.send(node(0), "locks/list", LockCalls.object()));
    assertThat(findings(node(0))).doesNotContain(FINDING);
    assertThat(owner.disable(node(0), "agent").code()).isEqualTo("upgrade_pending");
  }

  @Test
  void nativeMemberGetsNoSecretWhileALockExists() {
    start(3, Map.of());
    ok(owner.disable(node(0), "agent"));

    Machine legacy = addAskingAsNative();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(cluster.status(legacy).at("/node/master_secret_initialized").asString())
        .isEqualTo("false");
    assertThat(cluster.machines()).anyMatch(node -> findings(node).contains(FINDING));
    ok(owner.enable(node(0), "agent"));
    cluster.nodes().becomes(() -> legacy.offeredSecret().isPresent());
    cluster.pass(MINUTE);
    assertThat(cluster.machines()).noneMatch(node -> findings(node).contains(FINDING));
  }

  @Test
  void nodeThatLacksItsSnapshotDoesNotHandOutTheSecret() {
    start(3, NO_JOURNAL);
    ok(owner.disable(node(0), "agent"));
    for (Machine node : cluster.machines()) {
      node.refusedTypes().addAll(List.of("snapshot_page", "repair", "delta"));
    }
    Machine empty = cluster.add();
    empty.refusedTypes().addAll(List.of("repair", "delta"));
    empty.start();
    cluster.nodes().becomes(() -> empty.isClosedFor(Reason.AWAITING_SNAPSHOT));

    Machine legacy = addAskingAsNative();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(keyRecords(empty)).isEmpty();
    assertThat(cluster.status(legacy).at("/node/master_secret_initialized").asString())
        .isEqualTo("false");
  }

  @Test
  void snapshotOfANativeMemberIsTheLastResort() {
    start(2, NO_JOURNAL);
    cluster.pass(MINUTE);
    cluster.nodes().addLegacyMember();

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

  private Machine addAskingAsNative() {
    Machine added = cluster.add();
    added.askAsNative();
    added.start();
    return added;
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
