package io.novakms.sync.claim;

import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static io.novakms.sync.claim.TestWrite.create;
import static io.novakms.sync.claim.TestWrite.delete;
import static io.novakms.sync.claim.TestWrite.put;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimPageResponse;
import io.novakms.message.ClaimPageResponse.KeyClaim;
import io.novakms.message.ClaimRequest;
import io.novakms.message.KeyIds;
import io.novakms.model.KmsException.Kind;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A request takes effect at most once, and a node that cannot tell its outcome does not guess. */
class RetrySafeguardsTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);
  private final ClaimNode c = cluster.get(2);

  /** How a client names its request. */
  enum Name {
    ID,
    ONCE
  }

  @ParameterizedTest
  @EnumSource
  void repetitionGetsTheFirstOutcomeAndChangesNothing(Name name) {
    TestWrite write = named(name, create("first"));
    Outcome first = a.write(write);
    a.write(delete());

    assertThat(b.write(write.retried())).isEqualTo(first);
    assertThat(b.read()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void refusalIsFinal(Name name) {
    a.write(put("other"));
    TestWrite write = named(name, create("late")).retried();
    assertThat(a.write(write)).isInstanceOf(Outcome.Conflict.class);
    assertThat(a.write(write)).isInstanceOf(Outcome.Conflict.class);

    a.write(delete());

    assertThat(b.write(write)).isInstanceOf(Outcome.Refused.class);
    assertThat(b.read()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void idCannotBeReusedByAnotherCall(boolean wasRefused) {
    a.write(named(Name.ONCE, wasRefused ? delete() : put("first")).withId("id").retried());

    assertRefusedAs(Kind.BAD_REQUEST, () -> b.write(named(Name.ONCE, put("second")).withId("id")));
    assertThat(b.write(put("second").withId("other"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void deletionsWithoutANameAreSeparateRequests() {
    for (int i = 0; i < 2; i++) {
      a.write(put("value"));
      a.write(delete());
      assertThat(a.read()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void repetitionDoesNotGrantALeaseThatHasEnded(boolean isLease) {
    TestWrite write = (isLease ? create("value") : put("value")).withId("id").withTtl(TIMEOUT);
    Outcome first = a.write(write);
    assertThat(a.write(write)).isEqualTo(first);

    cluster.loop.pass(TIMEOUT.multipliedBy(2));

    assertThat(b.write(write)).isEqualTo(isLease ? new Outcome.Expired(Optional.empty()) : first);
  }

  @Test
  void repeatedConditionalDeletionIsNotTakenForALease() {
    TestWrite write = named(Name.ONCE, delete().ifVersionOf(a.write(put("first"))));
    Outcome first = a.write(write);
    a.write(put("second"));

    assertThat(b.write(write.retried())).isEqualTo(first);
  }

  @ParameterizedTest
  @EnumSource
  void requestWhoseOutcomeLeftTheHistoryIsUndecidedEvenAfterARollingRestart(Name name) {
    TestWrite write = named(name, create("first"));
    a.write(write);
    cluster.displaceHistory();
    a.write(delete());
    for (ClaimNode node : cluster.members) {
      node.restart();
      node.tick();
    }

    assertUndecided(() -> b.write(write.retried()));
    assertThat(b.write(create("new").withId("new"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void unknownIdIsUndecidedIfMembersHaveDroppedIdsAndOutcomes() {
    KeyClaim dropped =
        new KeyClaim(
            KEY, 0, Optional.empty(), Optional.empty(), new KeyIds(cluster.nowMs(), Map.of()));
    b.handlers.put(
        ClaimPageRequest.TYPE,
        request ->
            new ClaimPageResponse(b.claims.memoryState(), List.of(dropped), false, 0).toJson());
    a.claims.copyFrom(SECRET, b.peer);
    cluster.displaceHistory();
    a.tick();

    assertUndecided(() -> a.write(put("value").withId("id")));
    assertThat(a.write(named(Name.ONCE, put("value")))).isInstanceOf(Outcome.Written.class);
  }

  @ParameterizedTest
  @EnumSource
  void requestFromBeforeARestartOfAllMembersIsUndecided(Name name) {
    TestWrite write =
        name == Name.ID
            ? create("first").withId("id")
            : create("first").sentAt(cluster.nowMs() + 5_000);
    a.write(write);
    a.write(delete());

    restartAll();

    assertUndecided(() -> b.write(write.retried()));
    assertThat(b.write(create("unnamed"))).isInstanceOf(Outcome.Written.class);
    assertThat(b.write(named(Name.ONCE, put("new")))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void rollingRestartLosesNoOutcomes() {
    a.put("plain");
    for (ClaimNode node : cluster.members) {
      node.restart();
      node.tick();
    }

    assertThat(a.write(put("new").withId("id"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void memberThatNeverCaughtUpDoesNotHideTheLossOfOutcomes() {
    c.restart();
    cluster.deliver();
    TestWrite write = create("first").withId("id");
    a.write(write);
    a.write(delete());
    cluster.loop.pass(TIMEOUT);

    List.of(a, b).forEach(ClaimNode::restart);
    List.of(a, b).forEach(ClaimNode::tick);

    assertUndecided(() -> a.write(write));
  }

  @Test
  void onlyACurrentVersionProvesThatAnOldCallHasNotTakenEffect() {
    long sentAtMs = cluster.nowMs();
    TestWrite applied = put("second").ifVersionOf(a.write(put("first"))).sentAt(sentAtMs);
    a.write(applied);
    Outcome current = a.write(put("third"));

    restartAll();
    assertUndecided(() -> a.write(applied.retried()));
    cluster.loop.pass(Duration.ofMinutes(9));

    assertThat(a.write(put("fourth").ifVersionOf(current).sentAt(sentAtMs).retried()))
        .isInstanceOf(Outcome.Written.class);
  }

  @Test
  void attemptOfACallThatBeganOverNineMinutesAgoIsUndecided() {
    long limitMs = cluster.nowMs() - Duration.ofMinutes(9).toMillis();

    assertUndecided(() -> a.write(create("value").sentAt(limitMs - 1)));
    assertThat(a.write(create("value").sentAt(limitMs + 100))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void undecidedRequestDoesNotStoreAProposalThatOnlyOneMemberAccepted() {
    a.accept(KEY, "undecided");

    assertUndecided(() -> a.write(create("value").sentAt(1)));

    assertThat(a.stored(KEY)).isEmpty();
  }

  @Test
  void retryFromTheFutureIsRefusedWithoutAskingTheMembers() {
    assertUndecided(() -> a.write(put("value").sentAt(cluster.nowMs() + 8_000).retried()));

    assertThat(b.count(ClaimRequest.CLAIM)).isZero();
    assertThat(a.write(put("value").sentAt(cluster.nowMs() + 7_999).retried()))
        .isInstanceOf(Outcome.Written.class);
  }

  @Test
  void delayedPlainAttemptLosesToWritesAfterItsRetry() {
    TestWrite write = named(Name.ONCE, put("first"));
    DataRecord delayed =
        write
            .build()
            .record(cluster.nowMs() + Once.WINDOW_MS, VectorClock.EMPTY.raised(c.wallet, 1));
    a.write(write.retried());
    a.write(put("second"));

    a.merge(delayed);

    assertThat(a.read()).contains("second");
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void retryRecognizesItsPlainAttemptAfterItWasReplaced(boolean isDeletion, boolean byClaim) {
    TestWrite write = named(Name.ONCE, isDeletion ? delete() : put("first"));
    cluster.storeEverywhere(write.plainRecord());
    if (byClaim) {
      a.write(put("second"));
    } else {
      a.put("second");
    }

    assertThat(b.write(write.retried())).isInstanceOf(Outcome.Written.class);
    assertThat(b.write(write)).isInstanceOf(Outcome.Written.class);
    assertThat(b.read()).contains("second");
  }

  @Test
  void retryDoesNotUndoAPlainDeletion() {
    TestWrite write = named(Name.ONCE, put("first"));
    cluster.storeEverywhere(write.plainRecord());
    cluster.storeEverywhere(DataRecord.tombstone(KEY.key(), VectorClock.EMPTY, cluster.nowMs()));

    assertThat(b.write(write.retried())).isInstanceOf(Outcome.Written.class);
    assertThat(b.read()).isEmpty();
  }

  @Test
  void retryIsAppliedIfNoMemberHeldItsPlainAttempt() {
    TestWrite write = named(Name.ONCE, put("retried"));
    a.put("other");

    b.write(write.retried());

    assertThat(b.read()).contains("retried");
  }

  @ParameterizedTest
  @ValueSource(strings = {"minority", "restart", "history"})
  void retryIsUndecidedIfItsPlainAttemptMayHaveBeenReplaced(String cause) {
    TestWrite write = named(Name.ONCE, put("first"));
    if (cause.equals("minority")) {
      a.merge(write.plainRecord());
    } else if (cause.equals("restart")) {
      a.restart();
      a.tick();
    } else {
      cluster.displaceHistory();
    }
    cluster.deliver();
    cluster.storeEverywhere(cluster.record(KEY, "second"));

    assertUndecided(() -> a.write(write.retried()));
    assertThat(a.read()).contains("second");
  }

  @Test
  void retryRecognizesAPlainAttemptFromBeforeARotation() {
    DataRecord first = cluster.record(KEY, "first");
    TestWrite write =
        named(Name.ONCE, put("first")).sealedEarlierAs(cluster.record(KEY, "first"), first);
    cluster.storeEverywhere(first);
    a.put("second");

    assertThat(b.write(write.retried()))
        .isEqualTo(new Outcome.Written(first.valueVersion(), first.updatedAtMs(), 2));
    assertThat(b.read()).contains("second");
  }

  @Test
  void refusalFromBeforeARotationIsFinal() {
    a.write(put("other"));
    TestWrite before = named(Name.ONCE, create("late")).retried();
    TestWrite after = named(Name.ONCE, create("late")).sealedEarlierAs(before.plainRecord());
    a.write(before);
    a.write(delete());

    assertThat(b.write(after.retried())).isInstanceOf(Outcome.Refused.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void plainWriteThatTookEffectIsNotAppliedAgainWhenItIsSettled(boolean isReplacedByClaim) {
    DataRecord plain = cluster.record(KEY, "first");
    cluster.storeEverywhere(plain);
    if (isReplacedByClaim) {
      a.write(put("second"));
    } else {
      a.put("second");
    }

    assertThat(a.settle(plain)).isEqualTo(plain);
    assertThat(a.read()).contains("second");
  }

  @Test
  void plainDeletionIsNotAppliedAfterItsRetryFoundNothingToDelete() {
    TestWrite write = named(Name.ONCE, delete());
    assertThat(b.write(write.retried())).isInstanceOf(Outcome.Conflict.class);
    b.write(put("later"));

    assertUndecided(() -> a.settle(write.plainRecord()));
    assertThat(a.read()).contains("later");
  }

  @Test
  void plainWriteThatIsOverNineMinutesOldIsNotSettled() {
    DataRecord old = cluster.record(KEY, "old");
    cluster.loop.pass(Duration.ofMinutes(9).plusMillis(1));

    assertUndecided(() -> a.settle(old));
    a.settle(cluster.record(KEY, "new"));
    assertThat(a.read()).contains("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kept", "displaced"})
  void repetitionThatWaitsForItsKeyIsNotRefusedByASharedRead(String outcome) {
    TestWrite write = put("second").ifVersionOf(a.write(put("first"))).withId("id");
    Outcome first = a.write(write);
    if (outcome.equals("displaced")) {
      cluster.displaceHistory();
    }

    cluster.loop.concurrently(() -> a.write(put("third")));

    if (outcome.equals("displaced")) {
      assertUndecided(() -> a.write(write));
    } else {
      assertThat(a.write(write)).isEqualTo(first);
    }
  }

  @Test
  void refusalOfARequestThatWaitedForItsKeyIsFinal() {
    TestWrite write = create("late").withId("id");
    cluster.loop.concurrently(() -> a.write(put("other")));
    assertThat(a.write(write)).isInstanceOf(Outcome.Conflict.class);

    a.write(delete());

    assertThat(a.write(write)).isInstanceOf(Outcome.Refused.class);
  }

  private TestWrite named(Name name, TestWrite write) {
    return name == Name.ID ? write.withId("id") : write.sentAt(cluster.nowMs());
  }

  private void restartAll() {
    cluster.loop.pass(TIMEOUT);
    cluster.members.forEach(ClaimNode::restart);
    cluster.members.forEach(ClaimNode::tick);
  }
}
