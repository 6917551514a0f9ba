package io.novakms.sync.claim;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static io.novakms.sync.claim.TestWrite.create;
import static io.novakms.sync.claim.TestWrite.put;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.ClaimRequest;
import io.novakms.message.DeltaRequest;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.message.RecordKey;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.WriteConcern;
import io.novakms.peer.PeerKind;
import io.novakms.secret.TestSecrets;
import io.novakms.store.DataRecord;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.testing.Members;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** When a conditional write or a consistent read may be answered. */
class DecisionSafeguardsTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);
  private final ClaimNode c = cluster.get(2);

  @ParameterizedTest
  @ValueSource(strings = {ClaimRequest.CLAIM, ClaimRequest.ACCEPT})
  void eachPhaseNeedsAMajority(String phase) {
    cluster.drop(phase);
    assertUndecided(() -> a.write(put("first")));
    cluster.drop();
    cluster.loop.pass(TIMEOUT);
    assertThat(b.prepare(KEY, cluster.nowMs()).accepted()).as("after giving up").isEmpty();

    c.isReachable = false;
    assertThat(a.write(put("second"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void pendingChangeAlsoNeedsAMajorityOfTheFormerMembers() {
    a.beginChangeFrom(a.wallet, c.wallet, Members.wallet(4));
    assertThat(a.read()).isEmpty();

    c.isReachable = false;

    assertUndecided(a::read);
  }

  @Test
  void promiseOfAnIncarnationThatHasEndedDoesNotCount() {
    c.isReachable = false;
    assertThat(a.read()).isEmpty();
    ObjectNode delayed = b.prepare(KEY, 1).toJson();

    b.restart();
    b.tick();
    b.handlers.put(ClaimRequest.CLAIM, request -> delayed);
    b.handlers.put(ClaimRequest.ACCEPT, request -> delayed);

    assertUndecided(a::read);
  }

  @Test
  void writeThatIsOvertakenBetweenItsPhasesChecksItsConditionAgain() {
    c.isReachable = false;
    b.latency = Duration.ofMillis(1);
    b.beforeNext(ClaimRequest.ACCEPT, () -> b.accept(KEY, "rival"));

    assertThat(a.write(create("mine"))).isInstanceOf(Outcome.Conflict.class);
    assertThat(a.stored(KEY)).contains("rival");
  }

  @Test
  void ownProposalThatOnlyAMinorityAcceptedIsNotTakenForAConflict() {
    cluster.drop(ClaimRequest.ACCEPT);
    cluster.loop.after(Duration.ofMillis(50), cluster::drop);

    assertThat(a.write(create("mine"))).isInstanceOf(Outcome.Written.class);
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "true, 1", "false, 0", "false, 1"})
  void valueOfOneMemberIsReportedOnlyAfterAMajorityAcceptedIt(boolean isProposal, int holder) {
    c.isReachable = false;
    DataRecord old = cluster.record(KEY, "old");
    cluster.members.forEach(node -> node.merge(old));
    cluster.deliver();
    if (isProposal) {
      cluster.get(holder).accept(KEY, "new");
    } else {
      cluster.get(holder).merge(cluster.record(KEY, "new"));
    }

    assertReadNeedsAProposal("new");
  }

  @Test
  void plainWriteWithTheValueOfAnEarlierProposalIsNotTakenAsDecided() {
    DataRecord stored = cluster.record(KEY, "value");
    Effect effect = new Effect(stored.updatedAtMs() - 5, stored.valueVersion());
    a.prepare(KEY, effect.atMs());
    a.propose(
        KEY,
        new DataRecord(KEY.key(), stored.ciphertext(), VectorClock.EMPTY, effect.atMs(), 0),
        new RecentWrites(0, Map.of("own 1", effect)));
    a.merge(stored);

    assertReadNeedsAProposal("value");
  }

  @Test
  void plainWriteWithTheTimeOfAProposalIsNotTakenAsDecided() {
    a.prepare(KEY, cluster.nowMs());
    a.propose(
        KEY,
        DataRecord.tombstone(KEY.key(), VectorClock.EMPTY, cluster.nowMs()),
        RecentWrites.NONE);
    a.merge(cluster.record(KEY, "plain"));

    assertReadNeedsAProposal("plain");
  }

  @Test
  void decidedWriteSupersedesTheVectorClocksThatItSaw() {
    TestStores.put(b.store, APP, KEY.key(), ClaimCluster.seal(APP, "old"), 0);
    cluster.deliver();

    a.write(put("new"));

    VectorClock clock = recordsOf(a.store).get(APP, KEY.key()).orElseThrow().version();
    assertThat(List.of(a, b)).allMatch(node -> clock.counter(node.wallet) > 0);
  }

  @Test
  void ballotFromTheFutureDoesNotEndALeaseEarly() {
    a.write(create("holder").withTtl(Duration.ofSeconds(2)));
    cluster.members.forEach(node -> node.prepare(KEY, cluster.nowMs() + 5_000));

    assertThat(b.write(create("rival"))).isInstanceOf(Outcome.Conflict.class);
    cluster.loop.pass(Duration.ofSeconds(6));
    assertThat(b.write(create("rival"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void valueWithoutATtlGetsNoneWhenItIsProposedAgain() {
    a.accept(KEY, "value");

    a.read();

    assertThat(recordsOf(a.store).get(APP, KEY.key())).map(DataRecord::ttlMs).contains(0L);
  }

  @Test
  void decidedRecordIsPushedAtOnce() {
    a.write(put("value"));
    cluster.deliver();

    assertThat(cluster.members).allSatisfy(node -> assertThat(node.stored(KEY)).contains("value"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void writeWaitsForTheStoresOfAMajorityIfAnyMemberKeepsAJournal(int journalled) {
    cluster.drop(DeltaRequest.TYPE);
    assertThat(a.write(put("first"))).isInstanceOf(Outcome.Written.class);

    cluster.get(journalled).keepJournal();

    assertNotReplicated(() -> a.write(put("second")));
  }

  @Test
  void writeConcernAllWaitsForEveryStore() {
    assertThat(a.write(put("first").withConcern(WriteConcern.ALL)))
        .isInstanceOf(Outcome.Written.class);

    c.dropped = Set.of(DeltaRequest.TYPE);

    assertNotReplicated(() -> a.write(put("second").withConcern(WriteConcern.ALL)));
  }

  @Test
  void plainWriteIsNotUndoneByAProposalWithALaterBallot() {
    long promisedMs = cluster.nowMs() + 5_000;
    List.of(b, c).forEach(node -> node.prepare(KEY, promisedMs));

    a.put("plain");

    assertThat(recordsOf(b.store).get(APP, KEY.key()).orElseThrow().updatedAtMs())
        .isGreaterThan(promisedMs);
  }

  @Test
  void plainWriteThatMetAPromiseStillWaitsForTheStoresOfAMajority() {
    a.prepare(KEY, cluster.nowMs() + 5_000);
    cluster.drop(DeltaRequest.TYPE);

    assertNotReplicated(() -> a.put("plain"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"shown", "promised", "change"})
  void plainWriteGetsANewTimeOnlyIfNoMajorityCanHaveShownIt(String cause) {
    DataRecord plain = TestStores.put(a.store, APP, KEY.key(), ClaimCluster.seal(APP, "plain"), 0);
    long laterMs = cluster.nowMs() + 5;
    assertThat(a.writes.restamp(APP, plain, laterMs, Set.of())).isEmpty();
    if (cause.equals("promised")) {
      // A copied promise has shown no record.
      b.prepare(KEY, laterMs);
      a.claims.copyFrom(SECRET, b.peer);
      cluster.deliver();
    } else if (cause.equals("shown")) {
      b.merge(plain);
      a.read();
    } else {
      a.beginChangeFrom(a.wallet, c.wallet, Members.wallet(4));
    }

    assertThat(a.writes.restamp(APP, plain, laterMs, Set.of(b.wallet))).isEmpty();
    assertThat(a.writes.restamp(APP, plain, laterMs, Set.of(b.wallet, c.wallet))).isPresent();
  }

  @Test
  void writesOfABatchShareTheQuotaBeforeAnyIsProposed() {
    List<ConditionalWrite> batch =
        Stream.of("first", "second")
            .map(key -> put(new RecordKey(ClaimNode.SMALL_APP, key), "value").build())
            .toList();

    List<Attempt<Outcome>> outcomes = a.writes.writeAll(SECRET, batch);

    assertThat(outcomes.get(0).get()).isInstanceOf(Outcome.Written.class);
    assertRefusedAs(Kind.STORAGE_FULL, outcomes.get(1)::get);
    assertThat(b.writes.read(SECRET, ClaimNode.SMALL_APP, "second")).isEmpty();
  }

  @Test
  void decidedWriteThatDoesNotFitIsNotReportedAsRefused() {
    a.diskFailure = Optional.of(Kind.STORAGE_FULL);

    assertUndecided(() -> a.write(put("value")));
    assertThat(a.read()).contains("value");
  }

  @Test
  void readFailsIfTheSecretChangesBeforeItsDecisionIsStored() {
    a.accept(KEY, "value");
    b.beforeNext(ClaimRequest.ACCEPT, () -> a.store.switchTo(TestSecrets.verified(2).hash()));

    assertRefusedAs(Kind.UNAVAILABLE, a::read);
  }

  @Test
  void nothingIsDecidedForALeaseAfterTwoMembersHaveLeft() {
    cluster.members.removeAll(List.of(b, c));
    a.tick();

    assertUndecided(a::read);
    assertUndecided(() -> a.write(put("value")));
    assertUndecided(() -> a.settle(cluster.record(KEY, "plain")));
    cluster.loop.pass(a.config.tick().lease());
    assertThat(a.read()).isEmpty();
  }

  @Test
  void membersThatLeaveInACoordinatedChangeCauseNoPause() {
    a.records.memberships().coordinateWhile(() -> true);
    cluster.members.removeAll(List.of(b, c));

    a.tick();

    assertThat(a.read()).isEmpty();
  }

  @Test
  void claimsAreRefusedWhileAMemberIsNative() {
    c.kind = PeerKind.NATIVE;
    a.tick();

    assertThat(a.writes.areHeeded()).isFalse();
    assertUndecided(() -> a.write(put("value")));
    c.kind = PeerKind.OURS;
    assertThat(a.read()).isEmpty();
  }

  @Test
  void writeIsNotAcknowledgedIfAResponseRevealsAMemberWithoutClaims() {
    c.isReachable = false;
    c.kind = PeerKind.UNKNOWN;
    assertThat(a.read()).isEmpty();

    b.beforeNext(ClaimRequest.CLAIM, () -> a.claims.natives.told(b.peer, Set.of(c.wallet)));

    assertUndecided(() -> a.write(put("value")));
  }

  @Test
  void reportOfMissingClaimsCountsOnlyForMembersThatThisNodeHasNotSeen() {
    a.claims.natives.told(b.peer, Set.of(c.wallet, Members.wallet(4)));

    assertThat(a.writes.unable()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void removedMemberNoLongerDisablesClaims(boolean wasReporter) {
    c.kind = wasReporter ? PeerKind.UNKNOWN : PeerKind.NATIVE;
    a.claims.natives.told(b.peer, Set.of(c.wallet));
    assertThat(a.writes.unable()).containsExactly(c.wallet);

    cluster.members.remove(wasReporter ? b : c);
    a.tick();

    assertThat(a.writes.unable()).isEmpty();
  }

  @Test
  void memberThatIsRegisteredAgainMayKeepAJournal() {
    cluster.drop(DeltaRequest.TYPE);
    cluster.members.remove(c);
    a.tick();
    assertThat(a.write(put("first"))).isInstanceOf(Outcome.Written.class);

    c.isReachable = false;
    cluster.members.add(c);
    a.tick();

    assertNotReplicated(() -> a.write(put("second")));
  }

  private void assertReadNeedsAProposal(String value) {
    cluster.drop(ClaimRequest.ACCEPT);
    assertUndecided(a::read);

    cluster.drop();
    assertThat(a.read()).contains(value);
    assertThat(a.stored(KEY)).contains(value);
  }

  private static void assertNotReplicated(ThrowingCallable write) {
    assertThatThrownBy(write)
        .isInstanceOfSatisfying(
            KmsException.class,
            e -> assertThat(e.code()).isEqualTo(ReplicatedWrites.NOT_REPLICATED));
  }
}
