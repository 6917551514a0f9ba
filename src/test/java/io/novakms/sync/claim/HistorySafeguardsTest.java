package io.novakms.sync.claim;

import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static io.novakms.sync.claim.TestWrite.create;
import static io.novakms.sync.claim.TestWrite.delete;
import static io.novakms.sync.claim.TestWrite.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ClaimRequest;
import io.novakms.message.DeltaRequest;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write is never mistaken for another, and one member's trace of an attempt is enough. */
class HistorySafeguardsTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);
  private final ClaimNode c = cluster.get(2);

  @Test
  void deletionIsNotTakenForThatOfAnEarlierCall() {
    for (int call = 0; call < 2; call++) {
      a.write(put("value"));
      cluster.deliver();

      a.write(delete().sentAt(cluster.nowMs()));

      assertThat(a.read()).isEmpty();
    }
  }

  @Test
  void plainDeletionThatMetAPromiseIsNotTakenForAnEarlierOne() {
    cluster.storeEverywhere(tombstone());
    a.write(put("value"));

    a.settle(tombstone());

    assertThat(a.read()).isEmpty();
  }

  @Test
  void retryDoesNotTakeAPlainDeletionForItsFirstAttempt() {
    TestWrite write = put("value").sentAt(cluster.nowMs());
    cluster.storeEverywhere(tombstone());

    a.write(write.retried());

    assertThat(a.read()).contains("value");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void plainWriteThatAClaimReplacedWithoutSeeingItIsStillApplied(boolean isRetry) {
    cluster.storeEverywhere(tombstone());
    TestWrite write = put("plain").sentAt(cluster.nowMs());
    DataRecord plain = write.plainRecord();
    cluster.deliver();
    b.beforeNext(ClaimRequest.ACCEPT, () -> cluster.members.forEach(node -> node.merge(plain)));
    assertThat(a.write(create("claimed"))).isInstanceOf(Outcome.Written.class);
    cluster.deliver();

    if (isRetry) {
      a.write(write.retried());
    } else {
      a.settle(plain);
    }

    assertThat(a.read()).contains("plain");
  }

  @Test
  void retryIsUndecidedIfOneMemberStillHoldsItsReplacedAttempt() {
    TestWrite write = put("first").sentAt(cluster.nowMs());
    a.merge(write.plainRecord());
    cluster.deliver();
    b.merge(cluster.record(KEY, "second"));
    c.isReachable = false;

    assertUndecided(() -> a.write(write.retried()));
    assertThat(a.read()).contains("second");
  }

  @Test
  void replacedDeletionWithoutAMarkIsNotSettledAgain() {
    DataRecord plain = tombstone();
    cluster.storeEverywhere(plain);
    cluster.storeEverywhere(cluster.record(KEY, "second"));

    assertUndecided(() -> a.settle(plain));
    assertThat(a.read()).contains("second");
  }

  @Test
  void replacedPlainWriteThatAMajorityCannotHaveConfirmedIsApplied() {
    DataRecord plain = writeAtAAndB();
    c.merge(cluster.record(KEY, "second"));
    b.isReachable = false;
    cluster.drop();

    a.settle(plain);

    assertThat(a.read()).contains("first");
  }

  @Test
  void plainWriteThatAClaimHasReadIsNotAppliedAgain() {
    DataRecord plain = writeAtAAndB();
    c.isReachable = false;
    assertThat(b.read()).contains("first");
    cluster.loop.pass(Duration.ofMillis(10));
    c.isReachable = true;
    c.merge(cluster.record(KEY, "second"));
    b.isReachable = false;
    cluster.drop();

    a.settle(plain);

    assertThat(a.read()).contains("second");
  }

  @Test
  void writerConfirmsItsWriteToNoReadAfterAPromise() {
    writeAtAAndB();
    a.prepare(KEY, cluster.nowMs());

    a.writes.endWrite(KEY.app(), KEY.key(), Optional.empty());

    OwnCopies.Held held = a.writes.copies().look(a.secret, KEY, Optional.empty(), List.of());
    assertThat(held.copy().confirmed()).isEmpty();
  }

  /** Begins a plain write at the first node, which reaches only the second one. */
  private DataRecord writeAtAAndB() {
    cluster.drop(DeltaRequest.TYPE);
    DataRecord plain = cluster.record(KEY, "first");
    a.writes.beginWrite(KEY.app(), KEY.key());
    a.merge(plain);
    b.merge(plain);
    cluster.deliver();
    return plain;
  }

  @Test
  void forgottenRequestIsUndecidedAtAMemberThatNeverSawItsId() {
    TestWrite write = put("first").withId("id");
    c.isReachable = false;
    a.write(write);
    cluster.displaceHistory();

    assertUndecided(() -> c.write(write));
    assertThat(c.write(put("new").withId("new"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void conflictIsFinalEvenIfAMinorityHadAcceptedTheWrite() {
    TestWrite write = create("mine").sentAt(cluster.nowMs());
    // Only the third member accepts, and a plain write then hides the promises of the others.
    b.beforeNext(ClaimRequest.CLAIM, () -> a.prepare(KEY, cluster.nowMs() + 1));
    b.dropped = Set.of(ClaimRequest.ACCEPT);
    cluster.delay(Duration.ofMillis(5));
    c.beforeNext(
        ClaimRequest.ACCEPT,
        () -> {
          DataRecord plain = cluster.record(KEY, "plain");
          cluster.members.forEach(node -> node.merge(plain));
          cluster.drop();
          c.isReachable = false;
        });

    assertThat(a.write(write)).isInstanceOf(Outcome.Conflict.class);
    assertThat(c.write(write.retried())).isInstanceOf(Outcome.Conflict.class);
  }

  private DataRecord tombstone() {
    return DataRecord.tombstone(KEY.key(), VectorClock.EMPTY, cluster.nowMs());
  }
}
