package io.novakms.sync.push;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.INTERVAL;
import static io.novakms.sync.Replica.REQUEST_TIME;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.TestCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.StoredRecord;
import io.novakms.model.KmsException;
import io.novakms.model.WriteConcern;
import io.novakms.store.TestStores;
import io.novakms.sync.FakeNetwork;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.testing.Members;
import io.novakms.testing.OwnThread;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** When one node pushes what to whom. */
class DeltaPushTest {
  /** By when a probe has seen a change. */
  private static final Duration SOON = Replica.PROBE_TTL.plus(TICK).plus(TICK);

  private final TestCluster cluster = new TestCluster(3).withoutRepair();
  private final FakeNetwork network = cluster.network;
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);

  @Test
  void changesAreSentOncePerInterval() {
    warmUp();
    a.put("k", "1");
    tick(INTERVAL.minusSeconds(1));
    assertThat(network.sent).isEmpty();

    tick(Duration.ofSeconds(1));

    assertThat(network.sent).hasSize(2);
    assertThat(b.get("k")).isEqualTo("1");
    tick(Duration.ofSeconds(1));
    a.put("k", "2");
    tick(INTERVAL.minusSeconds(2));
    assertThat(b.get("k")).isEqualTo("1");
  }

  @Test
  void firstRoundComesAtOnceAndWaitsForTheFirstProbeOnly() {
    a.put("k", "1");
    tick(Duration.ZERO);
    assertThat(network.sent).isEmpty();

    tick(Duration.ofSeconds(1));

    assertThat(network.sent).hasSize(2);
    assertThat(a.progress(b).lag()).isZero();
  }

  @Test
  void peerThatCantBeProbedIsPushedToAllTheSame() {
    a.put("k", "1");
    network.set(a, b, Weather.HANG);
    tick(Duration.ZERO);
    tick(REQUEST_TIME);

    assertThat(network.sent).extracting(FakeNetwork.Sent::to).contains(b.wallet);
  }

  @Test
  void bodyIsThatOfTheProtocol() {
    warmUp();
    b.isLegacy = true;
    tick(INTERVAL);
    a.put("k", "1");
    tick(INTERVAL);

    FakeNetwork.Sent toLegacy =
        network.sentTo(b).stream()
            .filter(sent -> !sent.type().equals("snapshot_request"))
            .findFirst()
            .orElseThrow();
    assertThat(toLegacy.body().properties())
        .extracting(Map.Entry::getKey)
        .containsExactly("type", "sender_wallet", "data");
    assertThat(toLegacy.type()).isEqualTo("delta");
    assertThat(toLegacy.body().path("sender_wallet").stringValue(null))
        .isEqualTo(a.wallet.address());
    assertThat(toLegacy.body().path("data").path("7").get(0))
        .isEqualTo(StoredRecord.toJson(a.contents().get("7/k")));
  }

  @ParameterizedTest
  @CsvSource({
    "DROP, unreachable", "LOSE_ANSWER, timed_out", "CORRUPT, garbled",
    "CLOSED, not_serving", "FORBID, refused", "TEE_DOWN, not_sent"
  })
  void failureIsNamedInTheStatusAndMovesNoPosition(Weather weather, String failure) {
    warmUp();
    long before = a.progress(b).position();
    a.put("k", "1");
    network.set(a, b, weather);

    tick(INTERVAL);

    assertThat(a.progress(b).position()).isEqualTo(before);
    assertThat(a.progress(b).lag()).isEqualTo(1);
    assertThat(a.progress(b).failure()).contains(failure);
    assertThat(a.progress(b).lastFailure()).contains(cluster.time.instant());
    assertThat(a.progress(c).lag()).isZero();
    assertThat(a.progress(c).lastSuccess()).contains(cluster.time.instant());
    assertThat(a.progress(c).failure()).isEmpty();
  }

  @Test
  void failingPeerIsTriedEverMoreSeldomUntilItIsBack() {
    pushUnder(Weather.FORBID);
    network.sent.clear();

    cluster.pass(Duration.ofHours(1));

    assertThat(network.sent).hasSizeBetween(60 / 5, 3 * 60 / 5);
    assertThat(backOffLeft(b)).isLessThanOrEqualTo(Backoff.LONGEST);
    network.allFine();
    tick(Backoff.LONGEST);
    assertThat(a.progress(b).lag()).isZero();
    assertThat(a.progress(b).backOffUntil()).isEmpty();
    assertThat(a.progress(b).failure()).isEmpty();
  }

  private Duration backOffLeft(Replica peer) {
    Instant now = cluster.time.instant();
    return Duration.between(now, a.progress(peer).backOffUntil().orElse(now));
  }

  @ParameterizedTest
  @EnumSource(
      value = Weather.class,
      names = {"CLOSED", "TEE_DOWN"})
  void whatIsNoFaultOfThePeerIsTriedAtAnUnchangingPace(Weather weather) {
    pushUnder(weather);
    network.sent.clear();

    cluster.pass(Duration.ofMinutes(10));

    assertThat(network.sent).hasSizeGreaterThan(100);
  }

  @Test
  void newEpochEndsABackOff() {
    cluster.members.remove(c);
    warmUp();
    network.set(a, b, Weather.FORBID);
    writeUntilTheBackOffIsLong();
    network.allFine();
    b.restart();
    cluster.pass(SOON);

    assertThat(b.get("k")).isEqualTo("1");
  }

  @Test
  void endOfAnOutageEndsABackOff() {
    cluster.members.remove(c);
    warmUp();
    b.up = false;
    writeUntilTheBackOffIsLong();
    b.up = true;
    cluster.pass(SOON);

    assertThat(b.get("k")).isEqualTo("1");
  }

  private void writeUntilTheBackOffIsLong() {
    a.put("k", "1");
    do {
      cluster.pass(TICK);
    } while (backOffLeft(b).compareTo(SOON.multipliedBy(2)) < 0);
  }

  @Test
  void tickNeverWaitsAndAHangingCallIsGivenUp() {
    pushUnder(Weather.HANG);
    assertThat(a.progress(b).underWay()).isTrue();
    assertThat(a.progress(c).lag()).isZero();

    tick(REQUEST_TIME.multipliedBy(2));

    assertThat(a.progress(b).failure()).contains("timed_out");
    assertThat(network.hanging).isNotEmpty().allMatch(CompletableFuture::isCancelled);
  }

  @Test
  void answerAfterACallWasGivenUpChangesNothing() {
    warmUp();
    long before = a.progress(b).position();
    network.set(a, b, Weather.DELAY);
    a.put("k", "1");
    tick(INTERVAL);
    tick(REQUEST_TIME.multipliedBy(2));
    assertThat(a.progress(b).underWay()).isFalse();

    cluster.deliver();

    assertThat(b.get("k")).isEqualTo("1");
    assertThat(a.progress(b).position()).isEqualTo(before);
  }

  @Test
  void noMoreThanOneCallToAPeerIsUnderWay() {
    warmUp();
    network.set(a, b, Weather.HANG);
    for (int i = 0; i < 20; i++) {
      a.put("k" + i, "1");
      tick(Duration.ofSeconds(1));
    }

    assertThat(network.hanging.stream().filter(call -> !call.isDone()).count())
        .isLessThanOrEqualTo(1);
  }

  @Test
  void boundedNumberOfPeersIsServedAtOnceAndHangingOnesKeepNoneWaitingForEver() {
    TestCluster large = new TestCluster(2 * DeltaPush.PARALLEL + 9).withoutRepair();
    Replica sender = large.get(0);
    large.tick(sender);
    sender.put("k", "1");
    IntStream.rangeClosed(1, DeltaPush.PARALLEL + 4)
        .forEach(i -> large.network.set(sender, large.get(i), Weather.HANG));
    large.tickAfter(INTERVAL, sender);
    assertThat(large.network.sent).hasSize(DeltaPush.PARALLEL);

    large.tickAfter(REQUEST_TIME.multipliedBy(2), sender);

    assertThat(large.replicas.stream().filter(r -> r != sender && r.get("k") != null).count())
        .isEqualTo(DeltaPush.PARALLEL + 4);
  }

  @Test
  void longPushGivesOthersTheirTurnOnceItsTimeIsOver() {
    TestCluster slow =
        new TestCluster(DeltaPush.PARALLEL + 2, Replica.settings(1, 1 << 20)).withoutRepair();
    Replica sender = slow.get(0);
    Replica last = slow.get(DeltaPush.PARALLEL + 1);
    slow.tick(sender);
    sender.fill(10);
    roundWhileOnlyTheLastPeerIsFine(slow, Weather.DELAY);
    slow.time.advance(REQUEST_TIME.minusMillis(1));
    slow.deliver();
    assertThat(slow.network.sent).hasSize(2 * DeltaPush.PARALLEL);
    assertThat(last.contents()).isEmpty();

    slow.time.advance(Duration.ofMillis(1));
    slow.deliver();

    assertThat(last.contents()).hasSize(10);
    assertThat(sender.progress(slow.get(1)).lag()).isEqualTo(8);
    // A peer that had to give way goes on as soon as the others had their turn, without another
    // tick.
    assertThat(slow.network.sent).hasSize(3 * DeltaPush.PARALLEL + 10);
  }

  @Test
  void peersThatFailedComeBehindThoseThatDidNot() {
    TestCluster large = new TestCluster(DeltaPush.PARALLEL + 2).withoutRepair();
    Replica sender = large.get(0);
    Replica healthy = large.get(DeltaPush.PARALLEL + 1);
    large.tick(sender);
    sender.put("k", "1");
    roundWhileOnlyTheLastPeerIsFine(large, Weather.DROP);
    sender.put("k", "2");

    roundWhileOnlyTheLastPeerIsFine(large, Weather.HANG);

    assertThat(healthy.get("k")).isEqualTo("2");
  }

  @Test
  void peerThatLeavesTheLineIsNotPushedTo() {
    TestCluster large = new TestCluster(DeltaPush.PARALLEL + 2).withoutRepair();
    Replica sender = large.get(0);
    Replica last = large.get(DeltaPush.PARALLEL + 1);
    large.tick(sender);
    sender.put("k", "1");
    roundWhileOnlyTheLastPeerIsFine(large, Weather.HANG);
    large.members.remove(last);

    large.tickAfter(REQUEST_TIME.multipliedBy(2), sender);

    assertThat(large.network.sentTo(last)).isEmpty();
  }

  private static void roundWhileOnlyTheLastPeerIsFine(TestCluster large, Weather ofOthers) {
    Replica sender = large.get(0);
    large.network.setFrom(ofOthers, sender);
    large.network.set(sender, large.get(large.replicas.size() - 1), Weather.FINE);
    large.tickAfter(INTERVAL, sender);
  }

  @Test
  void peerHasCaughtUpWhereTheLastChangeIsForgotten() {
    warmUp();
    a.put("k", "1");
    a.put(APP, "short", "2", Duration.ofSeconds(1));
    tick(INTERVAL);
    cluster.time.advance(Duration.ofDays(2));
    a.store.collect();
    b.restart();
    assertThat(Replica.changes(a.store)).hasSize(1);

    tick(Duration.ofSeconds(1));
    tick(Duration.ofSeconds(1));

    assertThat(a.progress(b).lag()).isZero();
  }

  @Test
  void expiredValueMakesRoomOnceEveryPeerHasAcknowledgedIt() {
    warmUp();
    int tooMuch = (int) Replica.LIMITS.maxAppBytes() - 300 - "long".length();
    network.set(a, b, Weather.DROP);
    a.put(APP, "k", "1", Duration.ofSeconds(1));
    tick(INTERVAL);
    assertThat(a.progress(c).lag()).isZero();
    comparesWithNobody();
    assertThatThrownBy(() -> TestStores.put(a.store, APP, "long", new byte[tooMuch - 4], 0))
        .isInstanceOf(KmsException.class);

    network.allFine();
    tick(INTERVAL);

    comparesWithNobody();
    TestStores.put(a.store, APP, "long", new byte[tooMuch - 4], 0);
    assertThat(recordsOf(a.store).keys(APP)).containsExactly("long");
  }

  /** As beside legacy members: only then does a node forget expired values to make room. */
  private void comparesWithNobody() {
    a.store.feed().compared(Long.MAX_VALUE);
  }

  @Test
  void expiredValueThatAPeerRefusedDoesNotMakeRoom() {
    warmUp();
    b.clock.offset(Duration.ofHours(-1));
    a.put(APP, "k", "1", Duration.ofSeconds(1));
    tick(INTERVAL);
    assertThat(a.progress(b).lag()).isZero();

    comparesWithNobody();
    assertThatThrownBy(
            () ->
                TestStores.put(
                    a.store, APP, "long", new byte[(int) Replica.LIMITS.maxAppBytes() - 308], 0))
        .isInstanceOf(KmsException.class);
  }

  @Test
  void peerThatTakesNothingAtAllIsLeftAloneAfterAFewAttempts() {
    warmUp();
    network.set(a, b, Weather.BAD_REQUEST);
    a.fill(100);

    tick(INTERVAL);

    int halvings = 7;
    assertThat(network.sentTo(b)).hasSizeBetween(8, 8 + halvings);
    assertThat(a.progress(b).failure()).contains("not_taken");
    assertThat(a.progress(b).backOffUntil()).isPresent();
    assertThat(a.progress(b).lag()).isGreaterThan(90);
  }

  @Test
  void peerThatTellsNoEpochGetsEverythingAgainAfterAnOutageThatNoProbeSaw() {
    cluster.members.remove(c);
    b.isLegacy = true;
    a.put("old", "1");
    cluster.settle(a, b);
    tick(Replica.PROBE_TTL);
    cluster.network.set(a, b, Weather.DROP);
    a.put("new", "2");
    a.push.flush(WriteConcern.LOCAL, Long.MAX_VALUE, Duration.ZERO);
    cluster.tasks.runAll();
    b.restart();
    network.allFine();

    a.push.flush(WriteConcern.LOCAL, Long.MAX_VALUE, Duration.ZERO);
    cluster.tasks.runAll();

    assertThat(b.contents()).hasSize(2);
  }

  @Test
  void stateOfAPeerThatLeftIsDropped() {
    pushUnder(Weather.HANG);
    cluster.members.remove(b);

    tick(TICK);

    assertThat(a.push.status()).extracting(PeerProgress::peer).containsExactly(c.wallet);
    assertThat(network.hanging).allMatch(CompletableFuture::isCancelled);
  }

  @Test
  void flushPushesWhatIsPendingWithoutARound() {
    warmUp();
    a.put("k", "1");

    assertThat(flush()).isTrue();

    assertThat(b.get("k")).isEqualTo("1");
    assertThat(c.get("k")).isEqualTo("1");
  }

  @Test
  void flushTriesPeersThatAreBackingOffAndTellsThatOneStillFails() {
    warmUp();
    network.set(a, b, Weather.FORBID);
    a.put("k", "1");
    cluster.pass(Duration.ofMinutes(10));
    network.sent.clear();

    assertThat(flush()).isFalse();
    assertThat(network.sent).hasSize(1);
    network.allFine();

    assertThat(flush()).isTrue();
    assertThat(b.get("k")).isEqualTo("1");
  }

  @Test
  void flushDoesNotWaitLongerThanItMay() {
    warmUp();
    network.set(a, b, Weather.HANG);
    a.put("k", "1");

    CompletableFuture<Boolean> flush =
        CompletableFuture.supplyAsync(
            () -> a.push.flush(WriteConcern.LOCAL, Long.MAX_VALUE, Duration.ofMillis(50)),
            OwnThread.EXECUTOR);

    assertThat(flush).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(false);
  }

  @Test
  void interruptEndsAFlushAndStays() {
    warmUp();
    network.set(a, b, Weather.HANG);
    a.put("k", "1");
    Thread.currentThread().interrupt();

    boolean isFlushed = a.push.flush(WriteConcern.LOCAL, Long.MAX_VALUE, Duration.ofMinutes(1));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(isFlushed).isFalse();
  }

  /** A flush waits, so that its tasks have to run in another thread. */
  private boolean flush() {
    CompletableFuture<Boolean> flush =
        CompletableFuture.supplyAsync(
            () -> a.push.flush(WriteConcern.LOCAL, Long.MAX_VALUE, Duration.ofSeconds(30)),
            OwnThread.EXECUTOR);
    return cluster.finish(flush);
  }

  @Test
  void stoppedPushStartsNothingAndGivesUpWhatIsUnderWay() {
    pushUnder(Weather.HANG);
    a.push.stop();
    network.sent.clear();
    a.put("k", "2");

    cluster.time.advance(INTERVAL);
    a.push.push(SECRET, cluster.peersOf(a));
    cluster.tasks.runAll();

    assertThat(network.sent).isEmpty();
    assertThat(network.hanging).isNotEmpty().allMatch(CompletableFuture::isCancelled);
    assertThat(a.push.flush(WriteConcern.LOCAL, Long.MAX_VALUE, Duration.ofSeconds(1))).isFalse();
  }

  @Test
  void recordsAreNotReplicatedBeforeTheFirstPush() {
    a.put("k", "1");

    assertThat(a.push.notReplicated(WriteConcern.MAJORITY, Long.MAX_VALUE)).isEqualTo(1);
  }

  @Test
  void whatPeersLackIsCounted() {
    warmUp();
    assertThat(a.push.lacking()).isEmpty();
    network.set(a, b, Weather.FORBID);
    a.put("k", "1");
    a.put("l", "2");
    tick(INTERVAL);

    assertThat(a.push.lacking()).extracting(PeerProgress::peer).containsExactly(b.wallet);
    assertThat(a.push.missing(a.push.lacking().get(0))).isEqualTo(2);
    assertThat(a.push.notReplicated(WriteConcern.ALL, Long.MAX_VALUE)).isEqualTo(2);
    assertThat(a.push.notReplicated(WriteConcern.MAJORITY, Long.MAX_VALUE)).isZero();
  }

  @Test
  void writeOfAnotherMemberPutsNoPeerBehind() {
    cluster.settle();
    b.put("k", "1");
    b.push.pushSoon();
    cluster.tickAfter(Duration.ZERO, b);

    assertThat(a.get("k")).isEqualTo("1");
    assertThat(a.push.status()).map(PeerProgress::lag).containsExactly(0L, 0L);
  }

  @Test
  void peerThatAnswersSlowlyIsOverdueOnlyAfterAWhile() {
    TestCluster slow = new TestCluster(2, Replica.settings(1, 1 << 20)).withoutRepair();
    Replica sender = slow.get(0);
    Replica peer = slow.get(1);
    slow.settle();
    sender.fill(20);
    slow.network.set(sender, peer, Weather.DELAY);
    slow.tickAfter(INTERVAL, sender);
    assertThat(sender.progress(peer).lag()).isPositive();
    assertThat(sender.progress(peer).overdue()).isFalse();

    for (int i = 0; i < 4; i++) {
      slow.deliver();
      slow.tickAfter(REQUEST_TIME.dividedBy(2), sender);
    }

    assertThat(sender.progress(peer).failure()).isEmpty();
    assertThat(sender.progress(peer).overdue()).isTrue();
  }

  @Test
  void summaryCountsPeers() {
    pushUnder(Weather.FORBID);
    cluster.time.advance(Duration.ofMillis(1));

    assertThat(a.push.push(SECRET, cluster.peersOf(a)))
        .isEqualTo("2 peers, 1 behind, 0 being pushed to, 1 failing");
  }

  @Test
  void serverWithoutThreadsIsAFailureLikeAnyOther() {
    tick(Duration.ZERO);
    a.put("k", "1");
    cluster.tasks.refuses = true;
    tick(INTERVAL);
    cluster.tasks.refuses = false;

    for (int i = 0; i < 12; i++) {
      tick(TICK);
    }

    assertThat(b.get("k")).isEqualTo("1");
  }

  /** Lets every replica know every other, and a round of nothing pass. */
  private void warmUp() {
    tick(Duration.ZERO);
    tick(INTERVAL);
    network.sent.clear();
  }

  /** A round pushes one write, and meets {@code weather} on its way to b. */
  private void pushUnder(Weather weather) {
    warmUp();
    network.set(a, b, weather);
    a.put("k", "1");
    tick(INTERVAL);
  }

  private void tick(Duration after) {
    cluster.tickAfter(after, a);
  }

  @Test
  void peerWhoseRecordIsUnknownIsStillPushedTo() {
    warmUp();
    cluster.members.remove(b);
    cluster.unknown.add(b.wallet);
    a.put("k", "1");

    tick(INTERVAL);

    assertThat(b.get("k")).isEqualTo("1");
    assertThat(flush()).isTrue();
  }

  @Test
  void memberOfWhichNothingIsKnownLacksEverything() {
    warmUp();
    cluster.unknown.add(Members.wallet(9));
    a.put("k", "1");
    tick(INTERVAL);

    assertThat(flush()).isFalse();
    cluster.unknown.clear();
    tick(INTERVAL);
    assertThat(flush()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"0, 1, 2", "0, 10, 2", "1, 1, 2", "1, 10, 1"})
  void peerGetsAFurtherPushAfterItsTimeSliceOnlyIfNoOtherWaits(int waiting, int seconds, int sent) {
    TestCluster large = new TestCluster(1 + DeltaPush.PARALLEL + waiting).withoutRepair();
    Replica sender = large.get(0);
    large.tick(sender);
    sender.put("first", "v");
    large.network.setFrom(Weather.HANG, sender);
    large.tickAfter(INTERVAL, sender);
    large.time.advance(Duration.ofSeconds(seconds));

    sender.put("second", "v");
    sender.push.pushSoon();
    large.tasks.runAll();

    assertThat(large.network.sent).hasSize(sent * DeltaPush.PARALLEL);
  }
}
