package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimRequest;
import io.novakms.model.AppId;
import io.novakms.model.Reason;
import io.novakms.model.WriteConcern;
import io.novakms.secret.VerifiedSecret;
import io.novakms.simulation.BackupCalls.Backup;
import io.novakms.sync.claim.Condition;
import io.novakms.sync.claim.ConditionalWrite;
import io.novakms.sync.claim.WriteIdentity;
import io.novakms.testing.DeployedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** When a backup counts as complete, with whole nodes in virtual time. */
@Tag("ci")
class BackupScenesTest {
  private static final String LATE = "2/late";

  private ChangingCluster cluster;
  private Machine a;
  private Machine b;
  private Machine c;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void memberThatIsCutOffSavesWhatItHasAndLaterFetchesTheRest() {
    start(3, Map.of("KMS_DATA_DIR", "/data", "SYNC_INTERVAL_SECONDS", "3600"));
    writeWithout(c);

    Backup alone = backUp(c);

    assertThat(alone.records()).containsKey("2/early").doesNotContainKey(LATE);
    assertThat(alone.missing().orElseThrow())
        .contains(a.wallet().toString(), b.wallet().toString());
    assertThat(c.node().backups().lastCompleted()).isEmpty();

    cluster.isolate(List.of(a));
    Backup whole = backUp(c);

    assertThat(whole.missing()).isEmpty();
    assertThat(whole.records()).containsKey(LATE);
    assertThat(c.node().backups().lastCompleted()).isPresent();
  }

  @Test
  void conditionalWriteThatOnlyADeadNodeHadStoredIsInTheBackup() {
    start(3, NO_JOURNAL);
    claimAndLoseTheOnlyStore();

    Backup backup = backUp(c);

    assertThat(backup.missing()).isEmpty();
    assertThat(backup.records()).containsKey(LATE);
  }

  @Test
  void conditionalWriteThatCannotBeDecidedMakesTheBackupIncomplete() {
    start(3, NO_JOURNAL);
    claimAndLoseTheOnlyStore();
    List.of(b, c)
        .forEach(node -> node.refusedTypes().addAll(List.of(ClaimRequest.CLAIM, ClaimBatch.TYPE)));

    assertThat(backUp(c).missing().orElseThrow()).contains("could not be decided in time");
  }

  @Test
  void memberThatHasItsRecordsButNotItsProposalsDoesNotCompleteAMajority() {
    start(3, NO_JOURNAL);
    a.refusedTypes().add(ClaimPageRequest.TYPE);
    c.kill();
    c.start();
    cluster.nodes().becomes(() -> c.isOpen() && c.node().catchUp().status().isCaughtUp());

    assertThat(backUp(c).missing().orElseThrow()).contains("this node has not caught up");
    assertThat(backUp(b).missing().orElseThrow()).contains(c.wallet() + ": it has not caught up");
  }

  @Test
  void memberThatRestartsDuringTheCopyDoesNotCount() {
    start(2, NO_JOURNAL);
    List<Runnable> delayed = delaySecondRequest(b);
    CompletableFuture<Backup> backup =
        cluster.nodes().begin(a.process(), Duration.ZERO, () -> BackupCalls.download(a.node()));
    cluster.nodes().becomes(() -> !delayed.isEmpty());

    b.kill();
    b.start();
    cluster.awaitServing(b);
    delayed.forEach(b.process()::execute);
    cluster.nodes().becomes(backup::isDone);

    assertThat(backup.join().missing().orElseThrow()).contains("it restarted while");
  }

  @Test
  void legacyMemberMustGiveAllItsRecordsBesideAMajority() {
    start(3, Map.of());
    DeployedNode legacy = cluster.nodes().addLegacyMember();
    cluster.pass(Duration.ofMinutes(2));
    legacy.put(AppId.of(2), "late", "x");

    legacy.closed = true;
    assertThat(backUp(a).missing().orElseThrow()).contains(legacy.wallet().toString());

    legacy.closed = false;
    Backup whole = backUp(b);
    assertThat(whole.missing()).isEmpty();
    assertThat(whole.records()).containsKey(LATE);

    legacy.put(AppId.of(2), "damaged", "x");
    ((ObjectNode) legacy.record(AppId.of(2), "damaged")).put("value", "00".repeat(40));
    assertThat(backUp(c).missing().orElseThrow()).contains("not all of its records");
  }

  @Test
  void everyMemberIsNeededIfOneAloneAcknowledgesWrites() {
    start(3, Map.of("KMS_WRITE_CONCERN", "local"));
    cluster.isolate(List.of(a));
    DataCalls.ok(cluster.put(a, "late", "x", false));

    assertThat(backUp(c).missing().orElseThrow()).contains(a.wallet().toString());
  }

  @ParameterizedTest
  @CsvSource({"3, 3600, true", "3, 120, true", "1, 0, true", "3, 0, false"})
  void backupIsMadeInAnOutageOfTheChain(int size, String graceSeconds, boolean isComplete) {
    start(size, Map.of("KMS_CHAIN_GRACE_SECONDS", graceSeconds));
    silenceChain();

    Backup backup = backUp(a);

    assertThat(backup.records()).containsKey("2/early");
    assertThat(backup.missing().isEmpty()).as(backup.missing().toString()).isEqualTo(isComplete);
  }

  @Test
  void inAnOutageOnlyAMemberThatHoldsWhatAMajorityHoldsSucceeds() {
    start(3, Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
    writeWithout(c);
    silenceChain();
    assertThat(backUp(a).missing().orElseThrow()).contains("all members must respond");
    cluster.reconnect();

    assertThat(backUp(c).missing().orElseThrow()).contains("holds other records");
    assertThat(backUp(a).missing()).isEmpty();
  }

  @Test
  void drainsInAnOutageLeaveTheBackupComplete() {
    start(3, Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
    silenceChain();

    // Each node deletes its own marker, which no other member can receive now.
    cluster.machines().forEach(new Remedies(cluster)::drain);

    assertThat(backUp(a).missing()).isEmpty();
  }

  @Test
  void inAnOutageAMemberThatLacksALockMakesNoCompleteBackup() {
    start(3, Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
    cluster.isolate(List.of(c));
    cluster.app().waitFor(Duration.ofSeconds(30));
    DataCalls.ok(new LockCalls(cluster).disable(a, "agent"));
    silenceChain();
    cluster.reconnect();

    assertThat(backUp(c).missing().orElseThrow()).contains("holds other records");
    assertThat(backUp(a).missing()).isEmpty();
  }

  @Test
  void noteOfUseThatCannotBeDecidedLeavesTheBackupComplete() {
    start(3, NO_JOURNAL);
    b.refusedTypes().add(ClaimRequest.LEDGER_ACCEPT);
    c.refusedTypes().add(ClaimRequest.LEDGER_ACCEPT);
    assertThat(new LockCalls(cluster).derive(a, "agent")).isEmpty();
    cluster.pass(Duration.ofSeconds(15));

    assertThat(backUp(a).missing()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void debtorDoesNotCompleteAMajority(boolean isOutage) {
    start(3, Map.of("KMS_DATA_DIR", "/data", "KMS_CHAIN_GRACE_SECONDS", "3600"));
    writeWithout(c);
    b.kill();
    b.disk().removeAll();
    cluster.isolate(List.of(a));
    b.start();
    cluster.nodes().becomes(b::isOpen);
    if (isOutage) {
      silenceChain();
      cluster.reconnect();
    }

    assertThat(backUp(c).missing().orElseThrow()).contains("it has not caught up");
    assertThat(backUp(b).missing().orElseThrow()).contains("this node has not caught up");
  }

  @Test
  void formerMajorityIsNeededWhileTheMembershipChanges() {
    start(3, Map.of("CHAIN_MAX_AGE_SECONDS", "600"));
    writeWithout(c);
    cluster.remove(a);
    cluster.remove(b);
    cluster.pass(Duration.ofMinutes(1));

    assertThat(backUp(c).missing().orElseThrow()).contains("the membership is changing");
  }

  @Test
  void removedNodeSavesWhatItHas() {
    start(3, Map.of());
    cluster.remove(c);
    cluster.nodes().becomes(() -> c.isClosedFor(Reason.NOT_REGISTERED));

    Backup backup = backUp(c);

    assertThat(backup.records()).containsKey("2/early");
    assertThat(backup.missing()).isPresent();
  }

  private void start(int size, Map<String, String> settings) {
    cluster = new ChangingCluster(1, size, settings);
    a = cluster.machines().get(0);
    b = cluster.machines().get(1 % size);
    c = cluster.machines().get(2 % size);
    DataCalls.ok(cluster.put(a, "early", "x", false));
    cluster.pass(Duration.ofSeconds(15));
  }

  private void claimAndLoseTheOnlyStore() {
    cluster
        .nodes()
        .within(
            a.process(),
            () -> {
              VerifiedSecret secret = a.node().gate().serving().secret();
              byte[] sealed =
                  a.node().values().seal(secret.keys().dataKey(AppId.of(2)), new byte[1]);
              a.node()
                  .claims()
                  .write(
                      secret,
                      new ConditionalWrite(
                          AppId.of(2),
                          "late",
                          Condition.ABSENT,
                          Optional.of(new ConditionalWrite.SealedValue(sealed, 0)),
                          Optional.empty(),
                          WriteConcern.MAJORITY,
                          new WriteIdentity("", true, Optional.empty(), Optional.empty(), 0)));
              cluster.isolate(List.of(a));
              return secret;
            });
    assertThat(List.of(b, c)).noneMatch(node -> History.contents(node).containsKey(LATE));
  }

  private void writeWithout(Machine absent) {
    cluster.isolate(List.of(absent));
    DataCalls.ok(cluster.put(a, "late", "x", false));
  }

  /**
   * Holds back the second request to {@code /sync}, and returns the list that gets its delivery.
   */
  private List<Runnable> delaySecondRequest(Machine node) {
    List<Runnable> delayed = new ArrayList<>();
    AtomicInteger count = new AtomicInteger();
    Network network = cluster.nodes().network();
    network.intercept(
        node,
        (from, request, response) -> {
          Runnable delivery = () -> node.answer(from, request, response);
          if (request.body().isPresent() && count.incrementAndGet() == 2) {
            delayed.add(delivery);
          } else {
            delivery.run();
          }
        });
    return delayed;
  }

  private void silenceChain() {
    for (int i = 1; i <= cluster.machines().size(); i++) {
      cluster.nodes().provider(i).silence(cluster.nodes().now() + Duration.ofDays(1).toNanos());
    }
    cluster.pass(Duration.ofMinutes(5));
  }

  private Backup backUp(Machine machine) {
    return cluster.nodes().within(machine.process(), () -> BackupCalls.download(machine.node()));
  }
}
