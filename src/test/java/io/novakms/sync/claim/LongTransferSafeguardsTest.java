package io.novakms.sync.claim;

import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.ClaimRequest;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordKey;
import io.novakms.model.KmsException;
import io.novakms.peer.Transfers;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes and claims wait for a long transfer, within a bound, and repeat nothing meanwhile. */
class LongTransferSafeguardsTest {
  private static final Duration SLOW = Duration.ofMillis(4_100);
  private static final RecordKey OTHER_KEY = new RecordKey(KEY.app(), "other");

  private final ClaimCluster cluster = new ClaimCluster(2);
  private final ClaimNode node = cluster.get(0);
  private final ClaimNode peer = cluster.get(1);

  @Test
  void writesOnASlowLinkFailIfNoTransferExplainsTheDelay() {
    cluster.delay(SLOW);

    assertUndecided(() -> node.write(TestWrite.create("first")));
    assertThatThrownBy(() -> node.put("second")).isInstanceOf(KmsException.class);
  }

  @Test
  void transferOfAnotherKeyExtendsNoWaitOfASmallWrite() {
    cluster.delay(SLOW);
    cluster.longTransfers = ScriptedPeers.transferOf(OTHER_KEY);
    long begun = cluster.nowMs();

    assertUndecided(() -> node.write(TestWrite.create("first")));
    assertThatThrownBy(() -> node.put("second")).isInstanceOf(KmsException.class);
    assertUndecided(node::read);

    assertThat(cluster.nowMs() - begun).isEqualTo(3 * TIMEOUT.toMillis());
  }

  @Test
  void largeValuesWaitBehindTheTransferOfAnotherKey() {
    String large = "x".repeat(Transfers.BULK_BYTES);
    cluster.longTransfers = ScriptedPeers.transferOf(OTHER_KEY);
    peer.beforeNext(ClaimRequest.CLAIM, () -> cluster.delay(SLOW));

    assertThat(node.write(TestWrite.create(large))).isInstanceOf(Outcome.Written.class);
    node.put(large + "later");

    assertThat(peer.stored(KEY)).contains(large + "later");
  }

  @Test
  void plainWriteThatMeetsAnObjectionLateIsNotStampedAgain() {
    ClaimCluster three = new ClaimCluster(3);
    three.delay(SLOW);
    three.longTransfers = ScriptedPeers.transferOf(KEY);
    Supplier<Boolean> abandoned = three.loop.concurrently(() -> putOld(three.get(0)));
    three.loop.pass(TIMEOUT.multipliedBy(2));
    three.delay(Duration.ZERO);
    three.get(1).put("new");

    assertThatThrownBy(abandoned::get).hasMessageContaining("may survive");

    three.loop.pass(SLOW.multipliedBy(2));
    assertThat(three.get(1).stored(KEY)).contains("new");
  }

  @Test
  void plainWriteThatMeetsAPromiseLateDoesNotBecomeAClaim() {
    transferSlowly();
    Supplier<Boolean> abandoned = cluster.loop.concurrently(() -> putOld(node));
    cluster.loop.pass(TIMEOUT);
    peer.prepare(KEY, cluster.nowMs());

    assertThatThrownBy(abandoned::get).hasMessageContaining("may survive");

    assertThat(node.writes.counts().rounds()).isZero();
  }

  @Test
  void claimThatIsOvertakenLateDoesNotWriteUnderANewBallot() {
    transferSlowly();
    Supplier<Outcome> abandoned =
        cluster.loop.concurrently(() -> node.write(TestWrite.put(KEY, "old").withId("id")));
    cluster.loop.pass(TIMEOUT.multipliedBy(3));
    peer.merge(cluster.record(KEY, "new"));
    peer.prepare(KEY, cluster.nowMs());

    assertUndecided(abandoned::get);

    cluster.delay(Duration.ZERO);
    assertThat(node.read()).contains("new");
  }

  @Test
  void claimThatIsOvertakenLateStillWritesIfTheKeyIsUnchanged() {
    DataRecord first = cluster.record(KEY, "first");

    Supplier<Outcome> write = overtakenWrite(first, Optional.of(first.ciphertext()));

    assertThat(write.get()).isInstanceOf(Outcome.Written.class);
    cluster.delay(Duration.ZERO);
    assertThat(node.read()).contains("v");
  }

  @Test
  void claimThatIsOvertakenLateDoesNotUndoALaterDeletion() {
    DataRecord deleted = DataRecord.tombstone(KEY.key(), VectorClock.EMPTY, cluster.nowMs());

    Supplier<Outcome> write = overtakenWrite(deleted, Optional.empty());

    assertUndecided(write::get);
    cluster.delay(Duration.ZERO);
    assertThat(node.read()).isEmpty();
  }

  @Test
  void plainWriteOutlastsItsTimeOut() {
    transferSlowly();

    node.put("v");

    assertThat(peer.stored(KEY)).contains("v");
  }

  @Test
  void conditionalWriteOutlastsItsTimeOutAndSendsEachRequestOnce() {
    transferSlowly();

    assertThat(node.write(TestWrite.create("v"))).isInstanceOf(Outcome.Written.class);

    assertThat(peer.count(ClaimRequest.CLAIM)).isOne();
    assertThat(peer.count(ClaimRequest.ACCEPT)).isOne();
  }

  @Test
  void writesThatWaitForTheSameKeyOutlastTheirTimeOuts() {
    transferSlowly();
    Supplier<Outcome> first = cluster.loop.concurrently(() -> node.write(TestWrite.create("a")));
    Supplier<Outcome> second = cluster.loop.concurrently(() -> node.write(TestWrite.create("b")));

    assertThat(first.get()).isInstanceOf(Outcome.Written.class);
    assertThat(second.get()).isNotInstanceOf(Outcome.Written.class);
  }

  @Test
  void transferThatNeverEndsHoldsAWriteOnlyForTheLongestExtension() {
    transferSlowly();
    cluster.delay(Duration.ofHours(1));
    long begun = cluster.nowMs();

    assertUndecided(() -> node.write(TestWrite.create("v")));

    assertThat(Duration.ofMillis(cluster.nowMs() - begun))
        .isEqualTo(TIMEOUT.plus(Transfers.MAX_EXTENSION));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 3_600})
  void operationWithoutACallerIsGivenUpOnlyAfterTheLongestExtension(int latencySeconds) {
    transferSlowly();
    cluster.delay(Duration.ofSeconds(latencySeconds));

    CompletableFuture<Void> read = node.claims.start(SECRET, KEY, new ChangeFunction.Read());
    cluster.loop.pass(Transfers.MAX_EXTENSION.plusSeconds(10));

    assertThat(read).isDone();
    assertThat(read.isCompletedExceptionally()).isEqualTo(latencySeconds > 10);
  }

  @Test
  void largeProposalIsNotRepeatedWhileItsMessageTravels() {
    peer.beforeNext(ClaimRequest.CLAIM, () -> cluster.delay(Duration.ofMillis(800)));

    node.write(TestWrite.create("x".repeat(Transfers.BULK_BYTES)));
    cluster.loop.pass(SLOW);

    assertThat(peer.count(ClaimRequest.ACCEPT)).isOne();
  }

  @Test
  void upkeepDoesNotOvertakeAProposalThatIsStillTravelling() {
    cluster.longTransfers = ScriptedPeers.transferOf(KEY);
    peer.beforeNext(ClaimRequest.CLAIM, () -> cluster.delay(Duration.ofSeconds(20)));
    Supplier<Outcome> write = cluster.loop.concurrently(() -> node.write(TestWrite.create("v")));
    cluster.loop.pass(Duration.ofSeconds(10));
    cluster.delay(Duration.ZERO);

    node.tick();

    assertThat(peer.count(ClaimRequest.CLAIM)).isOne();
    assertThat(write.get()).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void shortRequestIsRepeatedDuringTheTransferOfAnotherKey() {
    cluster.longTransfers = ScriptedPeers.transferOf(OTHER_KEY);
    cluster.delay(Duration.ofHours(1));
    cluster.loop.after(Duration.ofMillis(1), () -> cluster.delay(Duration.ZERO));

    assertThat(node.write(TestWrite.create("v"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void largeProposalsTravelOneAtATimeAndASmallWritePassesThem() {
    cluster.longTransfers = ScriptedPeers.transferOf(KEY);
    cluster.delay(Duration.ofMillis(10));
    for (RecordKey key : ClaimCluster.keys(2)) {
      TestWrite large = TestWrite.put(key, "x".repeat(Transfers.BULK_BYTES)).withId("id");
      cluster.loop.concurrently(() -> node.write(large));
    }
    cluster.delay(SLOW);
    AtomicInteger sent = new AtomicInteger();
    peer.onSendTo = sent::incrementAndGet;
    cluster.loop.pass(Duration.ofMillis(20));
    assertThat(sent).as("proposals in flight").hasValue(1);
    cluster.delay(Duration.ZERO);
    long begun = cluster.nowMs();

    node.write(TestWrite.create("small"));

    assertThat(cluster.nowMs()).isEqualTo(begun);
  }

  /** Begins a write from {@code before}, whose proposal another one of {@code later} overtakes. */
  private Supplier<Outcome> overtakenWrite(DataRecord before, Optional<byte[]> later) {
    cluster.storeEverywhere(before);
    transferSlowly();
    Supplier<Outcome> write =
        cluster.loop.concurrently(() -> node.write(TestWrite.put(KEY, "v").withId("id")));
    cluster.loop.pass(SLOW.plus(TIMEOUT));
    long nowMs = cluster.nowMs();
    VectorClock clock = VectorClock.EMPTY.raised(peer.wallet, nowMs);
    peer.prepare(KEY, nowMs);
    peer.propose(
        KEY,
        new DataRecord(KEY.key(), later.orElse(null), clock, nowMs, 0),
        new RecentWrites(
            0, later.isPresent() ? Map.of() : Map.of("own 1", new RecentWrites.Effect(nowMs, ""))));
    return write;
  }

  private static boolean putOld(ClaimNode writer) {
    writer.put("old");
    return true;
  }

  private void transferSlowly() {
    cluster.delay(SLOW);
    cluster.longTransfers = ScriptedPeers.transferOf(KEY);
  }
}
