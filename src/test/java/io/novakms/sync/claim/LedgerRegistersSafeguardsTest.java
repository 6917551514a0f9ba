package io.novakms.sync.claim;

import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.LEDGER;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.ClaimRequest;
import io.novakms.message.DeltaRequest;
import io.novakms.message.RecentWrites;
import io.novakms.model.KmsException.Kind;
import io.novakms.peer.PeerKind;
import io.novakms.store.DataRecord;
import io.novakms.sync.SyncHandler;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** An update of a ledger is applied once, and is answered only when a majority holds it. */
class LedgerRegistersSafeguardsTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);
  private final ClaimNode c = cluster.get(2);

  @Test
  void updateThatAnotherNodeCompletedIsNotAppliedAgain() {
    append(a, "1");
    cluster.deliver();
    c.isReachable = false;
    b.dropped = Set.of(ClaimRequest.LEDGER_ACCEPT);
    Supplier<String> interrupted = cluster.loop.concurrently(() -> append(a, "2"));
    cluster.deliver();

    assertThat(append(b, "3")).isEqualTo("123");
    cluster.drop();

    assertThat(interrupted.get()).isEqualTo("12");
    assertThat(read(a)).isEqualTo("123");
  }

  @Test
  void ledgerOfOneMemberIsReportedOnlyAfterAMajorityAcceptedIt() {
    a.accept(LEDGER, "1");
    cluster.drop(ClaimRequest.LEDGER_ACCEPT);
    assertUndecided(() -> read(a));

    cluster.drop();

    assertThat(read(a)).isEqualTo("1");
    assertThat(a.stored(LEDGER)).contains("1");
  }

  @Test
  void updateThatTimedOutIsNotProposedLater() {
    cluster.drop(ClaimRequest.LEDGER_CLAIM);
    long startMs = cluster.nowMs();
    assertUndecided(() -> append(a, "1"));
    assertThat(cluster.nowMs() - startMs).isEqualTo(TIMEOUT.toMillis());

    cluster.drop();
    cluster.loop.pass(TIMEOUT);

    assertThat(read(a)).isEmpty();
  }

  @Test
  void updateThatWasOvertakenWaitsForTwoTimeouts() {
    b.prepare(LEDGER, cluster.nowMs() + 5);
    c.isReachable = false;
    cluster.drop(ClaimRequest.LEDGER_ACCEPT);
    long startMs = cluster.nowMs();

    assertUndecided(() -> append(a, "1"));

    assertThat(cluster.nowMs() - startMs).isEqualTo(2 * TIMEOUT.toMillis());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void updateWaitsForTheStoresOfAMajorityIfAnyMemberKeepsAJournal(int journalled) {
    cluster.drop(DeltaRequest.TYPE);
    assertThat(append(a, "1")).isEqualTo("1");

    cluster.get(journalled).keepJournal();

    assertUndecided(() -> append(a, "2"));
    assertThat(read(a)).isEqualTo("12");
  }

  @Test
  void noTransferLetsAnUpdateWaitLongerThanItsMaximum() {
    a.keepJournal();
    cluster.drop(DeltaRequest.TYPE);
    cluster.longTransfers = ScriptedPeers.transferOf(LEDGER);
    long startMs = cluster.nowMs();

    assertUndecided(() -> append(a, "1"));

    assertThat(cluster.nowMs() - startMs).isEqualTo(a.registers.maxWait().toMillis());
  }

  @Test
  void updateIsNotAcknowledgedAfterItsNodeStoodStill() {
    ClaimCluster alone = new ClaimCluster(1);
    LedgerRegisters registers = alone.get(0).registers;
    LedgerUpdate<String> paused =
        (present, agreedMs) -> {
          alone.loop.time.advance(registers.maxWait());
          return new LedgerUpdate.Write<>(ClaimCluster.seal(LEDGER.app(), "1"), "1");
        };

    assertThatThrownBy(() -> registers.update(SECRET, LEDGER.key(), paused))
        .hasMessageContaining("stood still");
  }

  @Test
  void updateIsNotAcknowledgedIfTheOwnJournalIsFull() {
    a.keepJournal();
    assertThat(append(a, "1")).isEqualTo("1");
    assertThat(b.stored(LEDGER)).contains("1");

    a.diskFailure = Optional.of(Kind.STORAGE_FULL);

    assertUndecided(() -> append(a, "2"));
  }

  @Test
  void updateIsAcknowledgedIfItsSuccessorWasStoredFirst() {
    a.keepJournal();
    c.isReachable = false;
    SyncHandler accept = b.handlers.get(ClaimRequest.LEDGER_ACCEPT);
    b.handlers.put(
        ClaimRequest.LEDGER_ACCEPT,
        request -> {
          ObjectNode response = accept.answer(request);
          append(b, "2");
          cluster.deliver();
          return response;
        });

    assertThat(append(a, "1")).isEqualTo("1");
    assertThat(a.stored(LEDGER)).contains("12");
  }

  @Test
  void ledgerIsNotUpdatedForALeaseAfterTwoMembersHaveLeft() {
    cluster.members.removeAll(List.of(b, c));
    a.tick();

    assertUndecided(() -> append(a, "1"));
    cluster.loop.pass(a.config.tick().lease());
    assertThat(append(a, "2")).isEqualTo("2");
  }

  @Test
  void nativeMembersGetNoLedgersButCountInTheMajority() {
    b.kind = PeerKind.NATIVE;
    assertThat(append(a, "1")).isEqualTo("1");
    assertThat(b.count(ClaimRequest.LEDGER_CLAIM)).isZero();

    c.kind = PeerKind.NATIVE;

    assertThatThrownBy(() -> append(a, "2")).hasMessageContaining("Nothing was charged");
  }

  @Test
  void memberOfUnknownKindGetsNoLedger() {
    c.kind = PeerKind.UNKNOWN;

    assertThat(append(a, "1")).isEqualTo("1");
    cluster.deliver();

    assertThat(c.count(ClaimRequest.LEDGER_ACCEPT)).isZero();
  }

  @Test
  void claimOfAnotherNodeDelaysATurnUntilItsProposalOrForFourRoundTrips() {
    a.prepare(LEDGER, cluster.nowMs());
    assertThat(turnWaitMs()).isEqualTo(20);

    a.prepare(LEDGER, cluster.nowMs());
    cluster.loop.after(Duration.ofMillis(3), () -> a.accept(LEDGER, "1"));
    assertThat(turnWaitMs()).isEqualTo(3);
  }

  @Test
  void nodeThatKeepsClaimingDelaysATurnForHalfATimeoutAtMost() {
    for (int ms = 0; ms < TIMEOUT.toMillis(); ms += 10) {
      cluster.loop.after(Duration.ofMillis(ms), () -> a.prepare(LEDGER, cluster.nowMs()));
    }
    cluster.deliver();

    assertThat(turnWaitMs()).isEqualTo(TIMEOUT.toMillis() / 2);
  }

  @ParameterizedTest
  @CsvSource({"500, 210", "501, 20"})
  void tickForgetsTheTurnsOfAnIdleLedger(long idleMs, long waitMs) {
    // A slow round trip lengthens later waits for as long as the node remembers the ledger.
    DataRecord slow = cluster.record(LEDGER, "1");
    a.prepare(LEDGER, slow.updatedAtMs());
    cluster.loop.pass(Duration.ofMillis(100));
    a.propose(LEDGER, slow, RecentWrites.NONE);
    cluster.loop.pass(Duration.ofMillis(idleMs));

    a.tick();

    a.prepare(LEDGER, cluster.nowMs());
    assertThat(turnWaitMs()).isEqualTo(waitMs);
  }

  private long turnWaitMs() {
    long startMs = cluster.nowMs();
    a.registers.awaitTurn(LEDGER.key());
    return cluster.nowMs() - startMs;
  }

  private static String append(ClaimNode node, String suffix) {
    return node.registers.update(
        SECRET,
        LEDGER.key(),
        (present, agreedMs) -> {
          String next = text(present) + suffix;
          return new LedgerUpdate.Write<>(ClaimCluster.seal(LEDGER.app(), next), next);
        });
  }

  private static String read(ClaimNode node) {
    return node.registers.update(
        SECRET, LEDGER.key(), (present, agreedMs) -> new LedgerUpdate.Keep<>(text(present)));
  }

  private static String text(Optional<DataRecord> ledger) {
    return ledger.map(record -> ClaimCluster.open(LEDGER.app(), record)).orElse("");
  }
}
