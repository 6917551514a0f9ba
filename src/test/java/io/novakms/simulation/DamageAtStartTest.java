package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.journal.Forgery;
import io.novakms.journal.SimulatedDisk;
import io.novakms.peer.PeerHttp;
import io.novakms.trust.LossRemedies;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promise {@code contained} for a journal that a starting node finds damaged. */
@Tag("ci")
class DamageAtStartTest extends EightValues {
  @Test
  void damageAtAStartHealsFromTheOthersAndWarnsWhileItKeepsTheFiles() throws IOException {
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
    assertThat(findings(first)).contains("disk_damaged");
    assertThat(cluster.snapshot(first).journal().problem()).isPresent();

    for (String name : first.disk().files()) {
      if (name.matches("former-.*segment")) {
        first.disk().delete(name);
      }
    }
    cluster.pass(TWO_TICKS);
    assertThat(findings(first)).doesNotContain("disk_damaged");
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

    all.forEach(this::assertAwaitsConsent);
    assertThat(findings(first)).doesNotContain("disk_damaged");
    assertThat(cluster.snapshot(first).journal().problem().orElseThrow()).contains(".segment at");
    assertThat(first.node().observer().dataProblem().orElseThrow()).endsWith(LossRemedies.DAMAGE);
    operator.lost(all.get(1), "self");
    assertThat(all.get(1).node().catchUp().status().waitingFor()).isEmpty();
    assertWhole();
    DataCalls.ok(cluster.put(first, "lock", "a", true));
  }

  /** One round of comparisons would bring the value to only one of the two other members. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void everyMemberHasTheOnlyIntactCopyOfAValueBeforeItsDebtEnds(int holder) {
    start(3, Map.of());
    long whole = cluster.snapshot(first).store().bytes();
    restart(all, node -> damageRecord(node, node == all.get(holder) ? 3 : 2));
    Map<Machine, Long> bytesInDebt = new HashMap<>();
    for (Machine node : all.subList(1, 3)) {
      cluster
          .nodes()
          .network()
          .intercept(
              node,
              (from, request, answer) -> {
                if (node.node().trust().current().holdsSalvage()) {
                  bytesInDebt.put(node, cluster.snapshot(node).store().bytes());
                }
                node.answer(from, request, answer);
              });
    }

    operator.lost(first, "self");

    assertThat(bytesInDebt.values()).containsExactly(whole, whole);
  }

  @Test
  void damagedJournalNeedsNoConsentOnceTheOthersAreBack() {
    start(3, Map.of());
    Machine down = all.get(2);
    down.kill();

    restart(List.of(first), node -> damageRecord(node, 2));
    assertAwaitsConsent(first);
    assertThat(first.node().observer().dataProblem().orElseThrow())
        .endsWith(LossRemedies.DAMAGE_AND_ABSENCE);

    restart(List.of(down), node -> {});
    assertWhole();
  }

  @Test
  void intactRecordsAreKeptIfTheirOnlyOtherHolderWasRemoved() {
    start(3, SimulatedSettings.ANY_BLOCK_AGE);
    cluster.isolate(List.of(all.get(2)));
    DataCalls.ok(cluster.put(first, "acknowledged", "a", false));
    first.kill();
    all.get(1).kill();
    cluster.reconnect();
    cluster.remove(all.get(1));
    cluster.pass(HEALING);

    restart(List.of(first), node -> damageRecord(node, 2));

    assertAwaitsConsent(first);
    operator.lost(first, "self");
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
    assertAwaitsConsent(first);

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
      assertAwaitsConsent(first);
      restartWithNewWallet(secret, EightValues::keepOnlySegments);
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

    assertAwaitsConsent(first);
  }

  @Test
  void damagedJournalHealsBesideMembersThatCannotCatchUpWithoutIt() {
    start(3, Map.of("TOMBSTONE_RETENTION_MS", "240000"));
    all.forEach(Machine::kill);
    // After this time, no node continues its incarnation.
    cluster.pass(Duration.ofMinutes(5));
    damageRecord(first, 2);

    restart(all, node -> {});

    assertWhole();
  }

  @Test
  void damagedJournalWaitsBesideAMemberThatHasLostItsOwn() {
    start(3, Map.of());

    restart(
        all.subList(0, 2),
        node -> {
          if (node == first) {
            damageRecord(node, 2);
          } else {
            node.disk().removeAll();
          }
        });

    assertAwaitsConsent(first);
  }

  @Test
  void damagedJournalIsNotDiscardedBelowAWriteConcernOfAMajority() {
    start(3, Map.of("KMS_WRITE_CONCERN", "local"));

    restart(List.of(first), node -> damageRecord(node, 2));

    assertAwaitsConsent(first);
    operator.lost(first, "self");
    assertWhole();
  }

  @Test
  void noDamagedMemberServesAValueThatAnotherHasSeenReplaced() {
    start(3, Map.of());
    DataCalls.ok(cluster.put(first, "k0", "b".repeat(1_000), false));
    DataCalls.ok(cluster.put(first, "later", "a", false));
    cluster.pass(TWO_TICKS);
    Machine slow = all.get(2);
    restart(all, node -> damageRecord(node, node == slow ? 2 : KEYS.size()));
    slow.delays().hang("create journal-.*");

    assertThatThrownBy(() -> operator.lost(first, "self")).hasStackTraceContaining("Repeat");
    cluster.pass(START);
    assertThat(all).allMatch(node -> status(node, "k0") == 503);

    slow.delays().end();
    operator.lost(first, "self");
    for (Machine node : all) {
      assertThat(DataCalls.text(cluster.get(node, "k0", false))).startsWith("b");
    }
    assertWhole();
  }

  @Test
  void consentEndsNoDebtBeforeTheNodeHasReadItsOwnJournal() {
    start(1, Map.of());
    restart(all, node -> damageRecord(node, 2));
    first.delays().hang("create journal-.*");

    assertThatThrownBy(() -> operator.lost(first, "self"))
        .hasStackTraceContaining("has not yet read the intact records");

    first.delays().end();
    cluster.pass(HEALING);
    assertInDebt(first);
  }

  @Test
  void consentEndsNoDebtIfAMemberFailsBetweenItsSalvageAndTheComparison() {
    start(3, Map.of());
    restart(all, node -> damageRecord(node, 2 + all.indexOf(node)));
    Machine failing = all.get(2);
    AtomicBoolean hasReported = new AtomicBoolean();
    cluster
        .nodes()
        .network()
        .intercept(
            failing,
            (from, request, answer) -> {
              if (hasReported.get()) {
                answer.accept(new PeerHttp.Answer(new PeerHttp.Head(503, Map.of()), new byte[0]));
                return;
              }
              hasReported.set(
                  from.equals(first.name())
                      && request.url().getPath().equals("/sync")
                      && failing.node().trust().current().holdsSalvage());
              failing.answer(from, request, answer);
            });

    assertThatThrownBy(() -> operator.lost(first, "self"))
        .hasStackTraceContaining("has not yet exchanged its intact records");

    assertThat(all).allMatch(operator::reportsLoss);
  }

  @Test
  void consentEndsNoDebtIfAMemberReportsButCannotReceiveRecords() {
    start(3, Map.of());
    DataCalls.ok(cluster.put(first, "k0", "b".repeat(100_000), false));
    DataCalls.ok(cluster.put(first, "later", "a", false));
    cluster.pass(TWO_TICKS);
    Machine limited = all.get(2);
    restart(all, node -> damageRecord(node, node == limited ? KEYS.size() : 2));
    cluster
        .nodes()
        .network()
        .intercept(
            limited,
            (from, request, answer) -> {
              if (request.body().filter(body -> body.length > 50_000).isPresent()) {
                answer.accept(new PeerHttp.Answer(new PeerHttp.Head(502, Map.of()), new byte[0]));
              } else {
                limited.answer(from, request, answer);
              }
            });

    assertThatThrownBy(() -> operator.lost(first, "self"))
        .hasStackTraceContaining("has not yet exchanged its intact records");

    assertThat(status(limited, "k0")).isEqualTo(503);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreKeepsIntactLaterWritesOfEveryDamagedMember(boolean hasLostItsVolume) {
    start(3, Map.of());
    BackupCalls.Backup backup = operator.backUp(first);
    cluster.isolate(List.of(first));
    DataCalls.ok(cluster.put(all.get(1), "later", "a", false));
    restart(
        all,
        node -> {
          if (node == first && hasLostItsVolume) {
            node.disk().removeAll();
          } else {
            damageRecord(node, 2);
          }
        });

    assertThat(operator.restore(first, backup)).isTrue();

    assertThat(cluster.getOwn(first, "later").status()).isEqualTo(200);
    assertWhole();
  }

  @Test
  void salvageOfAnAbandonedRestoreIsNotServedAlthoughAMemberHasASnapshot() {
    start(3, Map.of());
    BackupCalls.Backup backup = operator.backUp(first);
    all.get(2).kill();
    restart(List.of(first), node -> damageRecord(node, 2));

    cluster.nodes().within(first.process(), () -> BackupCalls.beginRestore(first.node(), backup));
    cluster.pass(HEALING);

    assertThat(cluster.snapshot(first).store().bytes()).isPositive();
    assertThat(status(first, "k0")).isEqualTo(503);
  }

  @Test
  void incompleteBackupIsNoConsentToASalvage() {
    start(3, Map.of());
    cluster.isolate(List.of(first));
    BackupCalls.Backup incomplete = operator.backUp(first);
    restart(all, node -> damageRecord(node, 2));

    assertThatThrownBy(() -> operator.restore(first, incomplete))
        .hasStackTraceContaining("an incomplete backup cannot replace it");

    cluster.pass(HEALING);
    all.forEach(this::assertAwaitsConsent);
  }

  private List<String> findings(Machine node) {
    return cluster.status(node).at("/node/findings").findValuesAsString("code");
  }
}
