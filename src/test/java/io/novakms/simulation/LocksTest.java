package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.LockCalls.object;
import static io.novakms.simulation.LockCalls.pending;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.Reason;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.simulation.BackupCalls.Backup;
import io.novakms.store.KeyRecordName;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.testing.LogLines;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Locks on keys, at whole nodes in virtual time. */
@Tag("ci")
@Tag("mutation")
class LocksTest {
  private static final String DISABLED = "key_disabled";
  private static final String ADMINS = "nova-kms/admins";

  private ChangingCluster cluster;
  private LockCalls owner;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void everyMemberRefusesADisabledKeyAtOnceAndServesTheSameKeyAfterwards() {
    start(3, Map.of());
    JsonNode key = ok(owner.use(node(2), "/kms/derive", path("agent"))).get("key");

    assertThat(pending(owner.disable(node(0), "agent"))).isEmpty();

    assertRefusedEverywhere("agent");
    Reply refused =
        owner.use(node(1), "/kms/sign", object().put("key", "agent").put("message", "aGk="));
    assertThat(refused.status()).isEqualTo(403);
    assertThat(refused.message())
        .contains("disabled by " + cluster.app().tee().wallet() + " at 20")
        .doesNotContain("agent");
    assertThat(owner.use(node(1), "/kms/derive", path("agent").put("context", "1")).code())
        .isEqualTo(DISABLED);
    assertThat(owner.derive(node(1), "agent2")).isEmpty();
    ok(owner.use(node(1), "/kms/public-key", object().put("key", "agent")));
    assertThat(pending(owner.enable(node(1), "agent"))).isEmpty();
    assertThat(ok(owner.use(node(2), "/kms/derive", path("agent"))).get("key")).isEqualTo(key);
  }

  @Test
  void memberThatIsCutOffIsNamedKeepsItsKeysAndLocksAndFollowsOnItsReturn() {
    start(3, Map.of());
    ok(owner.disable(node(0), "first"));
    cluster.isolate(List.of(node(2)));

    assertThat(pending(owner.disable(node(0), "second")))
        .containsExactly(node(2).wallet().address());

    assertThat(owner.derive(node(2), "first")).isEqualTo(DISABLED);
    assertThat(owner.derive(node(2), "other")).isEmpty();
    assertThat(owner.disable(node(2), "third").code()).isEqualTo("undecided");
    cluster.reconnect();
    cluster.pass(Duration.ofMinutes(2));
    assertRefusedEverywhere("second");
    assertThat(pending(owner.disable(node(0), "second"))).isEmpty();
  }

  @Test
  void memberWhoseDiskFailsIsNamed() {
    start(3, Map.of());
    node(2).failDisk(1);
    ok(cluster.put(node(0), "key", "value", false));
    cluster.pass(Duration.ofSeconds(1));

    assertThat(pending(owner.disable(node(0), "agent")))
        .containsExactly(node(2).wallet().address());
  }

  @Test
  void lockSurvivesAPowerCutARotationAndTheSweepOfLedgers() {
    start(3, Map.of());
    ok(owner.disable(node(0), "agent"));

    cluster.machines().forEach(Machine::cutPower);
    cluster.machines().forEach(Machine::start);
    cluster.awaitSettled();
    new Rotator(cluster).rotate(node(0));
    cluster.pass(Duration.ofMinutes(6));

    assertRefusedEverywhere("agent");
    assertThat(owner.derive(node(1), "agent", 1)).isEqualTo(DISABLED);
  }

  @Test
  void eachReplacementEnforcesTheLockFromItsFirstRequest() {
    start(3, NO_JOURNAL);
    ok(owner.disable(node(0), "agent"));

    for (int i = 0; i < 3; i++) {
      Machine added = cluster.add();
      added.start();
      cluster.nodes().becomes(added::isOpen);
      assertThat(owner.derive(added, "agent")).isEqualTo(DISABLED);
      cluster.remove(node(i));
      cluster.awaitSettled();
      node(i).kill();
    }
  }

  @Test
  void gracePeriodServesOtherKeysAndEnforcesTheLock() {
    start(3, Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
    cluster.pass(Duration.ofSeconds(30));
    ok(owner.disable(node(0), "agent"));
    assertRefusedEverywhere("agent");

    for (int number = 1; number <= 3; number++) {
      cluster
          .nodes()
          .provider(number)
          .silence(cluster.nodes().now() + Duration.ofHours(1).toNanos());
    }
    cluster.pass(Duration.ofMinutes(1));

    assertThat(owner.send(node(0), "locks/list", object()).status()).isEqualTo(503);
    assertRefusedEverywhere("agent");
    assertThat(owner.derive(node(1), "other")).isEmpty();
  }

  @Test
  void olderBackupLiftsNoLaterLock() {
    start(3, Map.of());
    ok(owner.disable(node(0), "agent"));
    ok(owner.enable(node(0), "agent"));
    Backup backup = backUp();
    ok(owner.disable(node(1), "agent"));

    restore(backup);

    assertThat(backup.records()).containsKey("0/locks/2");
    assertRefusedEverywhere("agent");
  }

  @Test
  void backupBringsLocksBackAfterTheLossOfAllData() {
    start(1, Map.of());
    assertThat(backUp().records()).as("the backup of an empty cluster").isEmpty();
    ok(owner.disable(node(0), "agent"));
    Backup backup = backUp();
    node(0).kill();
    node(0).disk().removeAll();
    node(0).start();
    cluster.nodes().becomes(() -> node(0).isClosedFor(Reason.JOURNAL_LOST));

    restore(backup);

    cluster.nodes().becomes(node(0)::isOpen);
    assertRefusedEverywhere("agent");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void locksThatAreSetAfterALossJoinThoseOfTheBackupOnce(int size) {
    start(size, Map.of());
    ok(owner.disable(node(0), "first"));
    Backup older = backUp();
    ok(owner.disable(node(0), "second"));
    ok(owner.disable(node(0), "both"));
    Backup newer = backUp();
    loseAllData();
    ok(owner.disable(node(0), "later"));
    ok(owner.disable(node(0), "both"));

    restore(older);
    assertRefusedEverywhere("later");
    assertThat(disabledAfterTicks()).containsExactly("later", "both", "first");
    restore(newer);
    assertThat(disabledAfterTicks()).containsExactly("later", "both", "first", "second");
    assertRefusedEverywhere("second");

    ok(owner.enable(node(0), "first"));
    restore(newer);
    restore(older);
    assertThat(disabledAfterTicks()).containsExactly("later", "both", "second");
    assertThat(
            node(0).node().store().under(node(0).offeredSecret().get().hash()).keys(AppId.CLUSTER))
        .noneMatch(key -> key.startsWith(KeyRecordName.DISPLACED_KIND));
  }

  @Test
  void newerBackupAddsItsLockToOneThatWasSetAfterTheRestoreOfAnOlderBackup() {
    start(1, Map.of());
    ok(owner.disable(node(0), "first"));
    Backup older = backUp();
    ok(owner.disable(node(0), "second"));
    Backup newer = backUp();
    loseAllData();
    restore(older);
    ok(owner.disable(node(0), "later"));

    restore(newer);

    assertThat(disabledAfterTicks()).containsExactly("first", "later", "second");
  }

  @Test
  void backupsLocksWaitUntilTheRecordHasRoomForThem() {
    start(1, Map.of());
    List<String> lost = disableLongNames("lost");
    Backup backup = backUp();
    loseAllData();
    List<String> later = disableLongNames("later");

    try (LogLines log = new LogLines("io.novakms.sync")) {
      restore(backup);
      assertThat(disabledAfterTicks()).isEqualTo(later);
      assertThat(log.lines(Level.WARNING))
          .singleElement()
          .asString()
          .contains("are not enforced", "'nova-kms key enable'");
    }
    long rounds = node(0).node().claims().counts().rounds();
    cluster.pass(Duration.ofMinutes(1));
    assertThat(node(0).node().claims().counts().rounds()).isEqualTo(rounds);

    later.forEach(name -> ok(owner.enable(node(0), name)));
    assertThat(disabledAfterTicks()).isEqualTo(lost);
  }

  @Test
  void olderBackupBringsBackNoLockThatWasLifted() {
    start(1, Map.of());
    ok(owner.disable(node(0), "agent"));
    Backup backup = backUp();
    ok(owner.enable(node(0), "agent"));

    restore(backup);

    assertThat(disabledAfterTicks()).isEmpty();
  }

  @Test
  void backupStaysEmptyUntilSomethingIsStored() {
    start(3, Map.of());
    new Rotator(cluster).rotate(node(0));
    assertThat(owner.derive(node(0), "disk", 1)).isEmpty();
    cluster.pass(Duration.ofSeconds(20));

    assertThat(backUp().records().keySet()).as("it would displace backups with values").isEmpty();

    ok(cluster.put(node(0), "key", "value", false));
    assertThat(backUp().records())
        .containsOnlyKeys("0/app/2", "0/rotation/0", "0/usage/2", "2/key");
  }

  @Test
  void minimumRefusesOlderKeysButNotTheProbeAndWaitsForOldSecrets() {
    start(3, Map.of());
    ObjectNode secret = object().put("name", "token").put("plaintext", "aGk=");
    secret.putObject("policy").put("policy", 1).putObject("callers").put("min_version", 1);
    ok(owner.send(node(0), "secrets/set", secret.deepCopy()));
    ok(owner.send(node(0), "secrets/set", object().put("name", "plain").put("value", "aGk=")));
    assertThat(owner.setMinimum(node(0), 1).code()).isEqualTo("unknown_generation");
    new Rotator(cluster).rotate(node(0));

    assertThat(owner.setMinimum(node(1), 1).code()).isEqualTo("old_secrets");
    assertThat(ok(owner.send(node(1), "locks/list", object().put("below", 1))).get("old_secrets"))
        .hasToString("[\"token\"]");
    ok(owner.send(node(0), "secrets/set", secret));
    assertThat(pending(owner.setMinimum(node(1), 1))).isEmpty();

    assertThat(owner.derive(node(2), "disk", 0)).isEqualTo("generation_retired");
    assertThat(owner.derive(node(2), "disk", 1)).isEmpty();
    assertThat(owner.derive(node(2), "nova-kms/version")).isEmpty();
    assertThat(
            owner.use(node(2), "/kms/derive", path("nova-kms/version").put("context", "x")).code())
        .isEqualTo("generation_retired");
    ok(cluster.get(node(2), "nova-kms/secrets/plain", false));
    ok(owner.setMinimum(node(0), 0));
    assertThat(owner.derive(node(2), "disk", 0)).isEmpty();
  }

  @Test
  void delayedAttemptLiftsNoLockThatWasSetSince() {
    start(1, Map.of());
    new Rotator(cluster).rotate(node(0));
    new Rotator(cluster).rotate(node(0));
    ok(owner.disable(node(0), "agent"));
    ObjectNode delayed = object().put("revision", owner.revision(node(0)));
    ok(owner.disable(node(0), "agent"));
    ok(owner.setMinimum(node(0), 2));

    ok(owner.send(node(0), "locks/enable", delayed.deepCopy().put("name", "agent")));
    ok(owner.send(node(0), "locks/min-generation", delayed.deepCopy().put("generation", 1)));

    assertThat(owner.derive(node(0), "agent", 2)).isEqualTo(DISABLED);
    assertThat(owner.derive(node(0), "other", 1)).isEqualTo("generation_retired");
  }

  @Test
  void adminLiftsOnlyItsOwnLockAndOnlyWhileItIsAnAdmin() {
    start(1, Map.of());
    LockCalls admin = person();
    assertThat(admin.disable(node(0), "agent").code()).isEqualTo("forbidden");
    appoint(admin);
    ok(admin.disable(node(0), "agent"));
    ok(admin.disable(node(0), "other"));
    ok(owner.disable(node(0), "agent"));

    ok(admin.enable(node(0), "agent"));

    assertThat(owner.derive(node(0), "agent")).isEqualTo(DISABLED);
    String ownerWallet = cluster.app().tee().wallet().address();
    assertThat(
            List.of(
                admin.afterList(
                    node(0), "enable", object().put("name", "agent").put("others", true)),
                admin.afterList(node(0), "lift", object().put("by", ownerWallet)),
                admin.afterList(node(0), "lift", object().put("others", true))))
        .allMatch(reply -> reply.code().equals("forbidden"));
    ok(cluster.put(node(0), ADMINS, "[]", false));
    ObjectNode own = object().put("name", "other").put("revision", owner.revision(node(0)));
    assertThat(admin.send(node(0), "locks/enable", own).code()).isEqualTo("forbidden");
  }

  @Test
  void thiefWhoFillsTheRecordAndSpoilsTheListStopsNeitherOwnerNorOperator() {
    Map<String, String> settings = new HashMap<>();
    start(1, settings);
    LockCalls thief = person();
    LockCalls operator = person();
    settings.put("KMS_OPERATORS", operator.person().tee().wallet().address());
    Machine node = cluster.add();
    node.start();
    cluster.awaitSettled();
    appoint(thief);
    ok(thief.disable(node, "treasury"));
    int count = 0;
    while (thief.disable(node, count + "x".repeat(8_000)).isOk()) {
      assertThat(count++).isLessThan(20);
    }
    ok(cluster.put(node, ADMINS, "not a list", false));

    ok(owner.disable(node, "y".repeat(8_000)));
    ok(operator.disable(node, "agent"));
    JsonNode left = ok(operator.afterList(node, "lift", object().put("others", true)));

    assertThat(count).isEqualTo(12);
    assertThat(left.get("locks").findValuesAsString("name")).containsExactly("agent");
    assertThat(owner.derive(node, "treasury")).isEmpty();
    ok(owner.afterList(node, "enable", object().put("name", "agent").put("others", true)));
    assertThat(owner.derive(node, "agent")).isEmpty();
  }

  @Test
  void locksOfOtherAppsLeaveEachAppASmallShare() {
    start(1, Map.of());
    ok(owner.disable(node(0), "x".repeat(8_000)));
    RecordsUnderSecret stored = node(0).node().store().under(node(0).offeredSecret().get().hash());
    for (int app = 100; app < 170; app++) {
      stored.putKeyRecord(KeyRecordName.of("locks", AppId.of(app)), new byte[120 << 10]);
    }

    assertThat(owner.disable(node(0), "agent").code()).isEqualTo("storage_full");

    ok(owner.enable(node(0), "x".repeat(8_000)));
    ok(owner.disable(node(0), "agent"));
  }

  @Test
  void keyRecordsTakeNoRoomFromApps() {
    start(
        1,
        Map.of(
            "MAX_APP_STORAGE_BYTES",
            "9000",
            "KMS_MAX_STORE_BYTES",
            "9000",
            "MAX_KV_VALUE_SIZE_BYTES",
            "2000"));
    ok(owner.disable(node(0), "x".repeat(8_000)));
    RecordsUnderSecret stored = node(0).node().store().under(node(0).offeredSecret().get().hash());

    stored.putKeyRecord(KeyRecordName.of("other", AppId.of(2)), new byte[8_000]);

    ok(cluster.put(node(0), "key", "v".repeat(2_000), false));
  }

  private void start(int size, Map<String, String> settings) {
    cluster = new ChangingCluster(161, size, settings);
    owner = new LockCalls(cluster);
  }

  private LockCalls person() {
    return new LockCalls(cluster, cluster.nodes().app());
  }

  private void appoint(LockCalls admin) {
    ok(cluster.put(node(0), ADMINS, "[\"" + admin.person().tee().wallet() + "\"]", false));
  }

  private void loseAllData() {
    cluster.machines().forEach(Machine::kill);
    cluster.machines().forEach(node -> node.disk().removeAll());
    cluster.machines().forEach(Machine::start);
    for (Machine node : cluster.machines()) {
      cluster.nodes().becomes(() -> node.isOpen() || node.isClosedFor(Reason.JOURNAL_LOST));
      if (!node.isOpen()) {
        new Remedies(cluster).lost(node, "self");
      }
    }
    cluster.awaitSettled();
  }

  /** Fills more than half of the app's record. */
  private List<String> disableLongNames(String prefix) {
    List<String> names =
        IntStream.range(0, 8).mapToObj(i -> prefix + i + "x".repeat(8_000)).toList();
    names.forEach(name -> ok(owner.disable(node(0), name)));
    return names;
  }

  private List<String> disabledAfterTicks() {
    cluster.pass(Duration.ofSeconds(20));
    return ok(owner.send(node(0), "locks/list", object())).findValuesAsString("name");
  }

  private Backup backUp() {
    return new Remedies(cluster).backUp(node(0));
  }

  private void restore(Backup backup) {
    assertThat(new Remedies(cluster).restore(node(0), backup)).isTrue();
  }

  private void assertRefusedEverywhere(String path) {
    assertThat(cluster.members())
        .allSatisfy(node -> assertThat(owner.derive(node, path)).isEqualTo(DISABLED));
  }

  private Machine node(int index) {
    return cluster.machines().get(index);
  }

  private static ObjectNode path(String path) {
    return object().put("path", path);
  }
}
