package io.novakms.sync.claim;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.ClaimRequest;
import io.novakms.message.ReadRequest;
import io.novakms.message.RecordKey;
import io.novakms.model.KmsException.Kind;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.Replica;
import io.novakms.sync.read.Reader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a fresh read may return beside promises and proposals, and when it becomes a claim. */
class FreshReadSafeguardsTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);
  private final ClaimNode c = cluster.get(2);

  @BeforeEach
  void store() {
    cluster.storeEverywhere(cluster.record(KEY, "old"));
  }

  @Test
  void agreeingMembersCostOneMessageAndNoClaim() {
    assertThat(read(a)).contains("old");

    assertThat(b.count(ReadRequest.TYPE) + c.count(ReadRequest.TYPE)).isEqualTo(1);
    assertThat(a.writes.counts().rounds()).isZero();
  }

  @Test
  void recordOfOneMemberReachesAMajorityBeforeItIsReturned() {
    c.isReachable = false;
    a.merge(cluster.record(KEY, "new"));

    assertThat(read(a)).contains("new");
    assertThat(b.stored(KEY)).contains("new");
  }

  @Test
  void recordThatNoOtherMemberCanStoreIsNotReturned() {
    c.isReachable = false;
    a.merge(cluster.record(KEY, "new"));
    b.diskFailure = Optional.of(Kind.UNAVAILABLE);

    assertUndecided(() -> readInGrace(a));
  }

  @Test
  void nodeThatCannotStoreReturnsTheRecordOfTheOthers() {
    DataRecord later = cluster.record(KEY, "new");
    b.merge(later);
    c.merge(later);
    a.diskFailure = Optional.of(Kind.UNAVAILABLE);

    assertThat(readInGrace(a)).contains("new");
  }

  @Test
  void twoRecordsOfOneMillisecondGiveTheSameResultEverywhere() {
    c.isReachable = false;
    DataRecord one = cluster.record(KEY, "one");
    DataRecord other = cluster.record(KEY, "other");
    a.merge(one);
    b.merge(other);
    String winner = one.isLaterThan(other) ? "one" : "other";

    assertThat(List.of(readInGrace(a), readInGrace(b))).containsOnly(Optional.of(winner));
  }

  @Test
  void promiseThatFollowsTheRecordIsNotOvertaken() {
    cluster.members.forEach(node -> node.prepare(KEY, cluster.nowMs() + 1));
    cluster.members.forEach(node -> node.prepare(KEY, cluster.nowMs() + 2));

    assertThat(readInGrace(a)).contains("old");
  }

  @Test
  void recordThatArrivedAfterALaterPromiseIsReturnedOnlyByAClaim() {
    cluster.members.forEach(node -> node.prepare(KEY, cluster.nowMs() + 5));
    cluster.storeEverywhere(cluster.record(KEY, "displaceable"));
    cluster.members.forEach(node -> node.prepare(KEY, cluster.nowMs() + 6));

    assertUndecided(() -> readInGrace(a));
    assertThat(read(a)).contains("displaceable");
    assertThat(b.count(ClaimRequest.ACCEPT)).isPositive();
  }

  @Test
  void proposalOfAMinorityIsPassedOver() {
    a.accept(KEY, "proposed");

    assertThat(readInGrace(a)).contains("old");
  }

  @Test
  void proposalOfAMajorityIsReturnedAndStoredWithoutAClaim() {
    b.adopt(KEY, a.accept(KEY, "proposed"));
    c.isReachable = false;

    assertThat(readInGrace(a)).contains("proposed");
    assertThat(a.stored(KEY)).contains("proposed");
  }

  @Test
  void keyWhoseDeletionAMajorityHasOnlyAcceptedIsNotListed() {
    DataRecord deletion = new DataRecord(KEY.key(), null, VectorClock.EMPTY, cluster.nowMs(), 0);
    cluster.members.forEach(node -> node.adopt(KEY, deletion));

    assertThat(a.fresh.list(reader(a, false, true), "", Optional.empty(), 9).keys()).isEmpty();
  }

  @Test
  void proposalThatMayHaveBeenDecidedIsDecidedFirst() {
    b.accept(KEY, "proposed");
    c.isReachable = false;

    assertUndecided(() -> readInGrace(a));
    assertThat(read(a)).contains("proposed");
  }

  /** A claim of {@code b} and {@code c} has not seen the proposal, and may still displace it. */
  @Test
  void proposalThatARestartedMemberHasCopiedIsNotTakenAsDecided() {
    a.accept(KEY, "proposed");
    b.prepare(KEY, cluster.nowMs() + 1);
    c.prepare(KEY, cluster.nowMs() + 1);
    b.restart();
    b.tick();
    assertThat(b.writes.counts().isCaughtUp()).isTrue();
    b.prepare(KEY, cluster.nowMs() + 2);
    c.isReachable = false;

    assertUndecided(() -> readInGrace(a));
    assertThat(a.stored(KEY)).contains("old");
    assertThat(read(a)).contains("proposed");
  }

  @Test
  void keyThatOnlyHasAProposalIsListedOnceThatIsDecided() {
    b.accept(ClaimCluster.keys(1).get(0), "proposed");
    c.isReachable = false;

    assertThat(a.fresh.list(reader(a, false, true), "", Optional.empty(), 9).keys())
        .containsExactly("key", "key-0");
  }

  @Test
  void writerDoesNotCountForARecordWhoseTimeMayStillChange() {
    c.isReachable = false;
    a.writes.beginWrite(APP, KEY.key());
    DataRecord pending = cluster.record(KEY, "pending");
    cluster.storeEverywhere(pending);

    assertUndecided(() -> read(b));
    assertThat(a.count(ClaimRequest.CLAIM)).as("claims that would overtake the write").isZero();

    // The next write has begun, so only the acknowledgement can end the read.
    a.writes.beginWrite(APP, KEY.key());
    a.writes.endWrite(APP, KEY.key(), Optional.of(pending));
    assertThat(read(b)).contains("pending");
  }

  @Test
  void expiredValueIsAbsentWithoutAClaim() {
    storeExpiringValue();
    cluster.loop.pass(Duration.ofSeconds(1));

    assertThat(read(a)).isEmpty();
    assertThat(a.writes.counts().rounds()).isZero();
  }

  @Test
  void expiredValueThatAClaimMayRenewIsReplacedFirst() {
    storeExpiringValue();
    cluster.members.forEach(node -> node.prepare(KEY, cluster.nowMs()));
    cluster.loop.pass(Duration.ofSeconds(1));

    assertThat(read(a)).isEmpty();
    assertThat(b.count(ClaimRequest.ACCEPT)).isPositive();
  }

  @Test
  void consistentReadReplacesAnExpiredValue() {
    storeExpiringValue();
    cluster.loop.pass(Duration.ofSeconds(1));

    assertThat(read(a, reader(a, true, true))).isEmpty();
    assertThat(b.count(ClaimRequest.ACCEPT)).isPositive();
  }

  @Test
  void tombstoneThatOneMemberHasForgottenIsConfirmedWithoutAClaim() {
    cluster.storeEverywhere(new DataRecord(KEY.key(), null, VectorClock.EMPTY, cluster.nowMs(), 0));
    cluster.loop.pass(Replica.LIMITS.tombstoneRetention().plusSeconds(1));
    b.store.feed().acknowledged(Long.MAX_VALUE);
    b.store.feed().compared(Long.MAX_VALUE);
    assertThat(b.store.collect()).isEqualTo(1);
    c.isReachable = false;

    assertThat(readInGrace(a)).isEmpty();
    assertThat(readInGrace(b)).isEmpty();
    assertThat(recordsOf(b.store).record(APP, KEY.key())).isEmpty();
  }

  @Test
  void memberThatHasNotCaughtUpDoesNotCount() {
    c.isReachable = false;
    b.restart();

    assertUndecided(() -> read(a));
    assertUndecided(() -> read(b));
  }

  @Test
  void copiedPromiseDoesNotDelayAReadBesideADeadMember() {
    a.prepare(KEY, cluster.nowMs());
    restartBesideADeadMember(b);
    long before = cluster.nowMs();

    assertThat(read(a)).contains("old");
    assertThat(read(b)).contains("old");
    assertThat(cluster.nowMs()).isEqualTo(before);
  }

  /** The member that seems dead may still reach {@code a}, and end its claim there. */
  @Test
  void recordBehindAPromiseIsNotReturnedBesideAnUnreachableMember() {
    a.prepare(KEY, cluster.nowMs() + 5);
    a.merge(cluster.record(KEY, "displaceable"));
    restartBesideADeadMember(b);

    assertUndecided(() -> read(a));
    assertUndecided(() -> read(b));
    assertThat(a.writes.counts().rounds()).as("claims, which would renew the promise").isZero();
  }

  @Test
  void expiredValueBehindAPromiseIsNotAbsentBesideAnUnreachableMember() {
    storeExpiringValue();
    a.prepare(KEY, cluster.nowMs());
    restartBesideADeadMember(b);

    assertUndecided(() -> read(a));
    assertUndecided(() -> read(b));
    assertThat(a.writes.counts().rounds()).as("claims, which would renew the promise").isZero();
  }

  @Test
  void proposalIsNotPassedOverIfNoClaimCanBeDecided() {
    a.accept(KEY, "proposed");
    restartBesideADeadMember(b);

    assertThatThrownBy(() -> read(a))
        .hasMessageContainingAll("interrupted write", b.wallet.toString(), c.wallet.toString())
        .hasMessageNotContaining(a.wallet.toString());
    assertUndecided(() -> read(b));
  }

  @Test
  void readNeedsAMajorityOfTheFormerMembershipToo() {
    c.isReachable = false;
    a.beginChangeFrom(a.wallet, c.wallet);

    assertUndecided(() -> read(a));
  }

  @Test
  void failingMemberIsReplacedAtOnce() {
    read(a);
    ClaimNode asked = b.count(ReadRequest.TYPE) > 0 ? b : c;
    asked.dropped = Set.of(ReadRequest.TYPE);
    long before = cluster.nowMs();

    assertThat(read(a)).contains("old");
    assertThat(cluster.nowMs()).isEqualTo(before);
  }

  @Test
  void listPassesOverAMemberThatCannotStoreWhatItLacks() {
    read(a);
    ClaimNode near = b.count(ReadRequest.TYPE) > 0 ? b : c;
    ClaimNode far = near == b ? c : b;
    for (RecordKey key : ClaimCluster.keys(500)) {
      DataRecord record = cluster.record(key, "v");
      a.merge(record);
      far.merge(record);
    }
    near.diskFailure = Optional.of(Kind.UNAVAILABLE);
    far.latency = Duration.ofMillis(5);

    assertThat(a.fresh.list(reader(a, false, true), "key-", Optional.empty(), 999).keys())
        .hasSize(500);
    assertThat(far.count(ReadRequest.TYPE)).isEqualTo(1);
  }

  @Test
  void veryLongKeyOfANativeNodeIsRead() {
    RecordKey key = new RecordKey(APP, "k".repeat(20_000));
    cluster.storeEverywhere(cluster.record(key, "v"));

    assertThat(a.fresh.readAll(reader(a, false, true), List.of(key.key())).get(0).get().live())
        .isPresent();
  }

  @Test
  void fullMessagesDoNotWaitForEachOther() {
    cluster.delay(Duration.ofMillis(10));
    List<String> keys = ClaimCluster.keys(512).stream().map(RecordKey::key).toList();
    long before = cluster.nowMs();

    assertThat(a.fresh.readAll(reader(a, false, true), keys))
        .allMatch(found -> found.get().live().isEmpty());
    assertThat(cluster.nowMs() - before).isLessThan(20);
  }

  /** Leaves {@code node} with the claims of {@code a}, but unable to take part in further ones. */
  private void restartBesideADeadMember(ClaimNode node) {
    node.keepJournal();
    c.isReachable = false;
    node.restart();
    node.tick();
    cluster.loop.pass(Duration.ofSeconds(11));
    assertThat(node.writes.counts().isCaughtUp()).isFalse();
  }

  private void storeExpiringValue() {
    cluster.storeEverywhere(
        new DataRecord(
            KEY.key(), ClaimCluster.seal(APP, "lease"), VectorClock.EMPTY, cluster.nowMs(), 100));
  }

  private Optional<String> read(ClaimNode node) {
    return read(node, reader(node, false, true));
  }

  /** Reads without the possibility of a claim. */
  private Optional<String> readInGrace(ClaimNode node) {
    return read(node, reader(node, false, false));
  }

  private static Optional<String> read(ClaimNode node, Reader reader) {
    return node.fresh
        .readAll(reader, List.of(KEY.key()))
        .get(0)
        .get()
        .live()
        .map(record -> ClaimCluster.open(APP, record));
  }

  private Reader reader(ClaimNode node, boolean isConsistent, boolean mayClaim) {
    return new Reader(node.secret, APP, isConsistent, mayClaim);
  }
}
