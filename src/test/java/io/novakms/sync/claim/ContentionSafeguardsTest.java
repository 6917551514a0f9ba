package io.novakms.sync.claim;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static io.novakms.sync.claim.TestWrite.create;
import static io.novakms.sync.claim.TestWrite.delete;
import static io.novakms.sync.claim.TestWrite.put;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimRequest;
import io.novakms.message.RecordKey;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException.Kind;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.Replica;
import io.novakms.testing.RotatedSecrets;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent and batched operations: their order, their messages and the limits on their waits. */
class ContentionSafeguardsTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);
  private final ClaimNode c = cluster.get(2);

  @Test
  void ofConcurrentCreatorsAtOneNodeOnlyTheFirstWins() {
    List<Supplier<Outcome>> calls =
        Stream.of("first", "second", "third")
            .map(value -> cluster.loop.concurrently(() -> a.write(create(value))))
            .toList();

    assertThat(calls)
        .map(Supplier::get)
        .hasExactlyElementsOfTypes(
            Outcome.Written.class, Outcome.Conflict.class, Outcome.Conflict.class);
    assertThat(b.count(ClaimRequest.CLAIM)).as("one claim and one shared read").isEqualTo(2);
  }

  @Test
  void waitingWriteIsAppliedIfItsConditionHoldsByThen() {
    a.write(put("old"));
    cluster.loop.concurrently(() -> a.write(delete()));

    assertThat(a.write(create("new"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void sharedReadStopsAskingWhenNobodyWaitsForIt() {
    cluster.drop(ClaimRequest.CLAIM);
    cluster.loop.concurrently(a::read);
    assertUndecidedAfter(TIMEOUT, a::read);
    cluster.loop.pass(TIMEOUT.multipliedBy(4));
    long rounds = a.writes.counts().rounds();

    cluster.loop.pass(TIMEOUT);

    assertThat(a.writes.counts().rounds()).isEqualTo(rounds);
  }

  @Test
  void slowBatchContinuesWhileItProgressesButForAtMostThreeTimeouts() {
    List<Attempt<Outcome>> outcomes = slowBatch().get();

    assertThat(outcomes.get(15).get()).isInstanceOf(Outcome.Written.class);
    assertUndecided(outcomes.get(39)::get);
  }

  @Test
  void waitForAKeyThatASlowBatchHoldsEndsAfterOneTimeout() {
    Supplier<List<Attempt<Outcome>>> batch = slowBatch();

    assertUndecidedAfter(TIMEOUT, () -> a.write(put(new RecordKey(APP, "key-39"), "value")));
    batch.get();
  }

  @Test
  void waitForAKeyContinuesWhileItsWritesAreDecidedButForAtMostThreeTimeouts() {
    c.isReachable = false;
    b.latency = TIMEOUT.dividedBy(5);

    // Each write takes two fifths of a time-out.
    assertThat(writtenOf(10)).isEqualTo(7);
  }

  @Test
  void waitForAKeyAlsoContinuesForARequestThatSharesReads() {
    c.isReachable = false;
    b.latency = TIMEOUT.dividedBy(5);
    cluster.loop.concurrently(() -> writtenOf(3));
    cluster.loop.pass(TIMEOUT.dividedBy(10));

    assertThat(a.write(delete())).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void waitForAKeyIsNotExtendedByWritesThatFail() {
    cluster.drop(ClaimRequest.CLAIM);
    cluster.loop.concurrently(() -> a.write(put("first")));
    cluster.loop.pass(TIMEOUT.dividedBy(2));

    assertUndecidedAfter(TIMEOUT, () -> a.write(put("second")));
  }

  @Test
  void batchWaitsForAKeyThatAnotherRequestHolds() {
    cluster.loop.concurrently(() -> a.write(put(new RecordKey(APP, "key-1"), "value")));

    assertAllWritten(writeBatch(2));
  }

  @Test
  void batchSharesMessages() {
    c.isReachable = false;

    assertAllWritten(writeBatch(10));

    assertThat(b.count(ClaimBatch.TYPE)).isEqualTo(2);
    assertThat(b.count(ClaimRequest.CLAIM)).isZero();
  }

  @Test
  void requestsThatAResponseLeftOutAreSentAgainAtOnce() {
    c.isReachable = false;
    b.handlers.put(
        ClaimBatch.TYPE,
        new ClaimBatchHandler((secret, claim) -> b.ask(claim), b.claims.memoryState()::view, 1));
    long startMs = cluster.nowMs();

    assertAllWritten(writeBatch(3));

    assertThat(cluster.nowMs()).isEqualTo(startMs);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void requestsWithDifferentSecretsOrViewsDoNotShareAMessage(boolean isRotation) {
    VerifiedSecret rotated = TestSecrets.verified(RotatedSecrets.of(1, 2));
    c.isReachable = false;
    b.latency = Duration.ofMillis(10);
    // These reads fill the lane, so that the next two wait in it together.
    for (RecordKey key : ClaimCluster.keys(ClaimLane.AT_ONCE)) {
      cluster.loop.concurrently(() -> a.writes.read(SECRET, APP, key.key()));
    }

    cluster.loop.concurrently(() -> a.writes.read(SECRET, APP, "first"));
    if (isRotation) {
      a.store.rotate(List.of(SECRET.hash()), rotated.hash());
      a.records.rotate(List.of(SECRET.hash()), rotated.hash());
      a.secret = rotated;
    } else {
      c.read();
    }
    long startMs = cluster.nowMs();

    assertThat(a.read()).isEmpty();
    assertThat(cluster.nowMs() - startMs).isEqualTo(20);
    assertThat(b.count(ClaimBatch.TYPE)).isZero();
  }

  @Test
  void lostRequestIsRepeatedWithinTheTimeout() {
    cluster.delay(Duration.ofMinutes(1));
    Supplier<Outcome> call = cluster.loop.concurrently(() -> a.write(put("value")));

    cluster.delay(Duration.ZERO);

    assertThat(call.get()).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void refusedBallotIsRaisedWithoutWaitingForASilentMember() {
    b.prepare(KEY, cluster.nowMs() + 5_000);
    c.latency = Duration.ofMinutes(1);

    assertThat(a.write(put("value"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void stalledBatchReleasesItsDecidedKeyAndEndsAfterOneTimeout() {
    long startMs = cluster.nowMs();
    // Every ballot for these keys is too far ahead.
    for (String key : List.of("key-1", "key-3")) {
      a.merge(DataRecord.tombstone(key, VectorClock.EMPTY, startMs + 20_000));
    }
    Supplier<List<Attempt<Outcome>>> batch = cluster.loop.concurrently(() -> writeBatch(4));

    assertAllWritten(writeBatch(1));
    assertThat(cluster.nowMs()).isEqualTo(startMs);
    assertUndecided(batch.get().get(3)::get);
    assertThat(cluster.nowMs() - startMs).isEqualTo(TIMEOUT.toMillis());
  }

  @Test
  void batchUsesAKeyThatWasReleasedWhileItDecidedAnother() {
    cluster.delay(Duration.ofMillis(10));
    cluster.loop.concurrently(() -> a.write(put("first")));
    cluster.deliver();
    TestWrite other = put(new RecordKey(APP, "other"), "value");

    assertAllWritten(a.writes.writeAll(SECRET, List.of(other.build(), delete().build())));
  }

  @Test
  void keyIsReleasedIfItsWriteFailsUnexpectedly() {
    b.onSendTo =
        () -> {
          throw new StackOverflowError();
        };
    assertThatThrownBy(() -> a.write(put("first"))).isInstanceOf(StackOverflowError.class);

    b.onSendTo = () -> {};

    assertThat(a.write(put("second"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void waitingWriteFailsAtOnceIfTheSecretHasChangedByItsTurn() {
    cluster.loop.concurrently(() -> a.write(put("first")));
    b.beforeNext(ClaimRequest.ACCEPT, () -> a.store.switchTo(TestSecrets.verified(2).hash()));
    long startMs = cluster.nowMs();

    assertRefusedAs(Kind.UNAVAILABLE, () -> a.write(put("second")));

    assertThat(cluster.nowMs()).isEqualTo(startMs);
  }

  /** Returns how many of that number of concurrent writes of one key succeed. */
  private long writtenOf(int writes) {
    List<Supplier<Attempt<Outcome>>> calls =
        IntStream.range(0, writes)
            .mapToObj(i -> cluster.loop.concurrently(() -> Attempt.of(() -> a.write(put("v" + i)))))
            .toList();
    return calls.stream().filter(call -> call.get().result().isPresent()).count();
  }

  /** Starts a batch of 40 writes, of which eight are decided every 800 ms. */
  private Supplier<List<Attempt<Outcome>>> slowBatch() {
    c.isReachable = false;
    // No message has room for two claims.
    a.settings = Replica.settings(500, 1);
    b.latency = Duration.ofMillis(400);
    return cluster.loop.concurrently(() -> writeBatch(40));
  }

  private List<Attempt<Outcome>> writeBatch(int size) {
    return a.writes.writeAll(
        SECRET, ClaimCluster.keys(size).stream().map(key -> put(key, "value").build()).toList());
  }

  private void assertUndecidedAfter(Duration wait, ThrowingCallable call) {
    long startMs = cluster.nowMs();
    assertUndecided(call);
    assertThat(cluster.nowMs() - startMs).isEqualTo(wait.toMillis());
  }

  private static void assertAllWritten(List<Attempt<Outcome>> outcomes) {
    assertThat(outcomes).map(Attempt::get).hasOnlyElementsOfType(Outcome.Written.class);
  }
}
