package io.novakms.sync.claim;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimPageResponse;
import io.novakms.message.ClaimPageResponse.KeyClaim;
import io.novakms.message.ClaimRequest;
import io.novakms.message.ClaimResponse;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.DeltaRequest;
import io.novakms.message.DeltaResponse;
import io.novakms.message.KeyIds;
import io.novakms.message.LookupRequest;
import io.novakms.message.LookupResponse;
import io.novakms.message.Predecessor;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.message.UncountedWrites;
import io.novakms.message.WriteName;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.quorum.IncarnationView;
import io.novakms.secret.TestSecrets;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.testing.TestSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** What a member promises, accepts and reports, tested through its handlers and its tick. */
class AcceptorSafeguardsTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);
  private final long now = cluster.nowMs();

  @Test
  void memberThatMayLackRecordsPromisesNothing() {
    assertThat(a.prepare(KEY, now).verdict()).isEqualTo(Verdict.DONE);

    a.records.begin(SECRET.hash(), false, false);

    assertRefusedAs(Kind.UNAVAILABLE, () -> a.prepare(KEY, now + 1));
  }

  @ParameterizedTest
  @CsvSource({"30000, 10000", "6000, 6000"})
  void ballotMayBeAheadByTheAllowedSkewAndAtMostTenSeconds(String skewMs, long aheadMs) {
    a.config = TestSettings.with(Map.of("MAX_CLOCK_SKEW_MS", skewMs));
    a.restart();
    a.tick();

    assertThat(a.prepare(KEY, cluster.nowMs() + aheadMs + 1).verdict()).isEqualTo(Verdict.AHEAD);
    assertThat(a.prepare(KEY, cluster.nowMs() + aheadMs).verdict()).isEqualTo(Verdict.DONE);
  }

  @Test
  void ballotMustBeLaterThanTheStoredRecord() {
    a.merge(cluster.record(KEY, "plain"));

    assertThat(a.prepare(KEY, now).verdict()).isEqualTo(Verdict.LATER);
    assertThat(a.propose(KEY, cluster.record(KEY, "claimed"), RecentWrites.NONE).verdict())
        .isEqualTo(Verdict.LATER);
    assertThat(a.prepare(KEY, now + 1).verdict()).isEqualTo(Verdict.DONE);
  }

  @Test
  void ballotMustBeLaterThanARecordThatArrivesWhileItIsPromised() {
    DataRecord plain = cluster.record(KEY, "plain");
    // The member reads its ticker when it notes the promise, after its first look at the store.
    a.onTickerRead = () -> a.merge(plain);

    assertThat(a.prepare(KEY, now).verdict()).isEqualTo(Verdict.LATER);
    assertThat(a.prepare(KEY, now + 1).verdict()).isEqualTo(Verdict.DONE);
  }

  @Test
  void promiseExcludesEarlierBallotsAndTheirProposals() {
    assertThat(a.prepare(KEY, now).verdict()).isEqualTo(Verdict.DONE);

    a.prepare(KEY, now + 1);

    assertThat(a.prepare(KEY, now).verdict()).isEqualTo(Verdict.LATER);
    assertThat(a.propose(KEY, cluster.record(KEY, "late"), RecentWrites.NONE).verdict())
        .isEqualTo(Verdict.LATER);
  }

  @ParameterizedTest
  @CsvSource({"7, other", "8, key"})
  void proposalWithTheRecordOfAnotherKeyOrAppIsRefused(int app, String key) {
    DataRecord foreign = cluster.record(new RecordKey(AppId.of(app), key), "value");
    a.prepare(KEY, now);

    assertRefusedAs(Kind.BAD_REQUEST, () -> a.propose(KEY, foreign, RecentWrites.NONE));
    assertThat(a.propose(KEY, cluster.record(KEY, "value"), RecentWrites.NONE).verdict())
        .isEqualTo(Verdict.DONE);
  }

  @Test
  void bothSidesOfAClaimLearnTheOthersIncarnation() {
    a.read();

    IncarnationView ofA = a.prepare(KEY, now).view();
    IncarnationView ofB = b.prepare(KEY, now).view();
    assertThat(ofA.known().of(b.wallet)).isEqualTo(ofB.incarnation());
    assertThat(ofB.known().of(a.wallet)).isEqualTo(ofA.incarnation());
  }

  @Test
  void proposalsOfAnotherSecretAreNotHandedOn() {
    a.accept(KEY, "value");
    assertThat(firstPage().claims()).hasSize(1);

    a.secret = TestSecrets.verified(2);
    a.store.switchTo(a.secret.hash());

    assertThat(firstPage().claims()).isEmpty();
  }

  @Test
  void pageHasALimitedNumberOfKeys() {
    ClaimCluster.keys(255).forEach(key -> a.prepare(key, now));
    assertThat(firstPage().more()).isFalse();

    ClaimCluster.keys(257).forEach(key -> a.prepare(key, now));

    assertThat(firstPage().claims()).hasSize(256);
    assertThat(firstPage().more()).isTrue();
  }

  @Test
  void claimThatExceedsThePageSizeGetsItsOwnPage() {
    a.merge(new DataRecord(KEY.key(), new byte[1 << 20], VectorClock.EMPTY, now - 1, 0));
    a.prepare(KEY, now);
    a.prepare(new RecordKey(APP, "next"), now);

    ClaimPageResponse page = firstPage();

    assertThat(page.claims()).map(KeyClaim::recordKey).containsExactly(KEY);
    assertThat(page.more()).isTrue();
  }

  @Test
  void plainWriteDoesNotCountAtAMemberThatPromisedALaterBallot() {
    DataRecord plain = cluster.record(KEY, "plain");
    assertThat(push(plain).untilMs(KEY)).isNegative();
    assertThat(a.writes.isClaimed(APP, plain)).isFalse();

    a.prepare(KEY, now + 5);

    assertThat(push(plain).untilMs(KEY)).isEqualTo(now + 5);
    assertThat(a.writes.isClaimed(APP, plain)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -20, 20})
  void plainWriteDoesNotCountAtAMemberThatMayHaveForgottenAPromise(int clockErrorSeconds) {
    a.clock.offset(Duration.ofSeconds(clockErrorSeconds));
    a.restart();
    a.clock.offset(Duration.ZERO);
    DataRecord plain = cluster.record(KEY, "plain");

    assertThat(push(plain).untilMs(KEY))
        .isEqualTo(cluster.nowMs() + 10_000 + 1_000L * Math.max(0, clockErrorSeconds));
    assertThat(a.writes.isClaimed(APP, plain)).isTrue();
    a.tick();
    assertThat(a.writes.isClaimed(APP, plain)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void responseToAPushSaysWhetherAClaimMayHaveSeenTheFormerRecord(boolean restarts) {
    DataRecord plain = cluster.record(KEY, "plain");
    a.merge(plain);
    assertThat(push(plain).predecessors().get(KEY).shownMs()).isLessThan(now);

    a.prepare(KEY, now + 1);
    if (restarts) {
      a.restart();
    }

    Predecessor told = push(plain).predecessors().get(KEY);
    assertThat(told.atMs()).isEqualTo(now);
    assertThat(told.shown()).isEqualTo(restarts ? List.of() : List.of(RecordStamp.of(plain)));
    assertThat(told.shownMs() >= now).isEqualTo(restarts);
  }

  @Test
  void memberThatHasShownAWriteDoesNotObjectToIt() {
    DataRecord shown = cluster.record(KEY, "shown");
    a.merge(shown);
    a.writes.copies().look(a.secret, KEY, Optional.empty(), List.of());
    cluster.deliver();
    DataRecord unseen = cluster.record(KEY, "unseen");
    cluster.deliver();
    a.merge(cluster.record(KEY, "later"));
    a.writes.copies().look(a.secret, KEY, Optional.empty(), List.of());

    assertThat(push(shown).predecessors().get(KEY).objectsTo(shown)).isFalse();
    Predecessor objection = push(unseen).predecessors().get(KEY);
    assertThat(objection.objectsTo(unseen)).isTrue();
    assertThat(objection.shownMs()).as("the write may be restamped").isLessThan(now);
  }

  @Test
  void malformedAppIdDoesNotFailTheRestOfAPush() {
    ObjectNode request = delta(cluster.record(KEY, "plain"));
    request.withObjectProperty("data").putArray("not an app").addObject();

    a.answer(b.wallet, request);

    assertThat(a.stored(KEY)).contains("plain");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void absenceIsNotConfirmedWhileAProposalIsMissingFromTheStore(boolean wasDeleted) {
    if (wasDeleted) {
      a.merge(DataRecord.tombstone(KEY.key(), VectorClock.EMPTY, now - 1));
    }
    a.prepare(KEY, now);
    assertOpen(false);

    DataRecord proposed = a.accept(KEY, "value");
    assertOpen(true);

    a.merge(proposed);
    assertOpen(false);
  }

  @Test
  void proposalTakesNoMemoryOnceItsRecordWasPushed() {
    DataRecord proposed = a.accept(KEY, "value");
    long bytes = a.writes.counts().bytes();

    push(proposed);

    assertThat(a.writes.counts().bytes()).isEqualTo(bytes - proposed.chargedBytes());
  }

  @Test
  void tickDecidesAndPushesALimitedNumberOfAbandonedProposals() {
    a.tick();
    ClaimCluster.keys(65).forEach(key -> a.accept(key, "value"));
    a.tick();
    assertThat(recordsOf(a.store).keys(APP)).isEmpty();

    cluster.loop.pass(Duration.ofSeconds(5));
    a.tick();

    assertThat(recordsOf(b.store).keys(APP)).hasSize(64);
  }

  @Test
  void tickForgetsClaimsAndRequestIdsAfterTenMinutes() {
    a.write(TestWrite.put("value").withId("id"));
    a.tick();
    assertThat(firstPage().claims().get(0).ids().firstClaims()).hasSize(1);

    cluster.loop.pass(RecentWrites.KEPT);
    a.tick();

    assertThat(firstPage().claims()).isEmpty();
    a.prepare(KEY, cluster.nowMs());
    assertThat(firstPage().claims().get(0).ids()).isEqualTo(KeyIds.NONE);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "100000, 3"})
  void batchResponseEndsAtItsSizeLimitButIsNeverEmpty(long maxBytes, int results) {
    assertThat(answerBatch(maxBytes, key -> {})).hasSize(results);
  }

  @Test
  void batchResponseEndsWhenTheMemberLearnsOfAnotherIncarnation() {
    Consumer<String> restart =
        key -> {
          if (key.equals("key-2")) {
            b.restart();
            b.tick();
          }
        };

    assertThat(answerBatch(Long.MAX_VALUE, restart)).hasSize(2);
  }

  @Test
  void refusedClaimDoesNotFailTheRestOfItsBatch() {
    Consumer<String> refuse =
        key -> {
          if (key.equals("key-1")) {
            throw new KmsException(Kind.BAD_REQUEST, "the record is refused");
          }
        };

    assertThat(answerBatch(Long.MAX_VALUE, refuse))
        .map(Optional::isPresent)
        .containsExactly(true, false, true);
  }

  @Test
  void proposalIsKeptIfItArrivesWhileItsStoredPredecessorIsDropped() {
    a.merge(a.accept(KEY, "stored"));
    cluster.deliver();
    Thread reader = new Thread(() -> a.writes.isOpen(SECRET, APP, KEY.key()));

    // The reader has seen the first proposal once it waits for this lock.
    synchronized (a.claims.memory) {
      reader.start();
      await().atMost(Duration.ofMinutes(1)).until(() -> reader.getState() == Thread.State.BLOCKED);
      a.accept(KEY, "next");
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> !reader.isAlive());

    assertOpen(true);
  }

  @Test
  void keyRecordAndHistoryAllCountTowardsTheMemoryForClaims() {
    RecordKey key = new RecordKey(APP, "k".repeat(1_000));
    a.prepare(key, now);
    long ofKey = a.writes.counts().bytes();

    DataRecord proposed = a.accept(key, "value");

    assertThat(ofKey).isGreaterThan(2_000);
    assertThat(a.writes.counts().bytes()).isGreaterThan(ofKey + proposed.chargedBytes());
  }

  @Test
  void ownProposalTakesNoMemoryOnceItIsDecided() {
    a.write(TestWrite.put("v".repeat(2_000)));

    assertThat(a.writes.counts().bytes()).isLessThan(2_000);
  }

  @Test
  void proposalsCountTowardsThePageSize() {
    ClaimCluster.keys(2).forEach(key -> a.accept(key, "v".repeat(1 << 19)));

    assertThat(firstPage().claims()).hasSize(1);
  }

  private List<Optional<ClaimResponse>> answerBatch(long maxBytes, Consumer<String> beforeKey) {
    a.handlers.put(
        ClaimBatch.TYPE,
        new ClaimBatchHandler(
            (secret, claim) -> {
              beforeKey.accept(claim.recordKey().key());
              return a.ask(claim);
            },
            a.claims.memoryState()::view,
            maxBytes));
    IncarnationView view = ClaimNode.PROPOSER;
    List<ObjectNode> reads =
        ClaimCluster.keys(3).stream()
            .map(
                key ->
                    new ClaimRequest(view, key, Optional.empty(), Optional.empty(), WriteName.NONE))
            .map(ClaimRequest::toEntry)
            .toList();
    return ClaimBatch.readResponse(
        a.answer(view.member(), ClaimBatch.request(view, reads)), a.wallet, reads.size());
  }

  private void assertOpen(boolean isOpen) {
    LookupRequest lookup = new LookupRequest(b.records.state(SECRET.hash()), List.of(KEY));
    assertThat(LookupResponse.isClaimed(a.answer(b.wallet, lookup.toJson()))).isEqualTo(isOpen);
    assertThat(a.writes.isOpen(SECRET, APP, KEY.key())).isEqualTo(isOpen);
  }

  private ClaimPageResponse firstPage() {
    ClaimPageRequest request =
        new ClaimPageRequest(b.claims.memoryState().view(), Optional.empty());
    return ClaimPageResponse.of(a.answer(b.wallet, request.toJson()), a.wallet);
  }

  private UncountedWrites push(DataRecord record) {
    return DeltaResponse.of(a.answer(b.wallet, delta(record)), 1, a.wallet).uncounted();
  }

  private static ObjectNode delta(DataRecord record) {
    RecordData data = RecordData.of(List.of(new Change(APP, record)));
    return new DeltaRequest(Optional.empty(), data, true, Optional.empty()).toJson();
  }
}
