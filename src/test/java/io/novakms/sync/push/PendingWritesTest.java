package io.novakms.sync.push;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.FoundJournals;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Majority;
import io.novakms.model.WriteConcern;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.FakeNetwork.Sent;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.testing.Members;
import io.novakms.trust.Directory;
import io.novakms.trust.TrustEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a write is held by enough members, of whole replicas over a network that fails. */
class PendingWritesTest {
  private final TestCluster cluster = new TestCluster(3).acquainted();
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);

  @Test
  void majorityHoldsAWriteOnceAnotherMemberAcknowledgedIt() {
    cluster.network.setTo(Weather.HANG, c);

    PendingWrite write = write("k", WriteConcern.MAJORITY);
    assertThat(write.result()).isNotDone();
    cluster.tasks.runAll();

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(2));
    assertThat(b.get("k")).isEqualTo("v");
  }

  @ParameterizedTest
  @EnumSource(
      value = Weather.class,
      names = {"DROP", "HANG", "LOSE_ANSWER", "CORRUPT", "CLOSED", "FORBID", "BAD_REQUEST"})
  void memberThatDoesNotAcknowledgeDoesNotHoldIt(Weather weather) {
    cluster.network.setTo(weather, b, c);

    PendingWrite write = push("k", WriteConcern.ONE);

    assertThat(write.result()).isNotDone();
    assertThat(a.push.holders(write)).startsWith("1 of the 2");
  }

  /** This takes many minutes if each new write looks at all that wait. */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void costOfAWriteDoesNotGrowWithTheWritesThatWait() {
    for (int i = 0; i < 30_000; i++) {
      assertThat(write("k" + i % 10, WriteConcern.MAJORITY).result()).isNotDone();
    }
  }

  @Test
  void debtorStoresAWriteButHoldsItOnlyOnceItsDebtHasEnded() {
    loseJournal(b);
    cluster.network.setTo(Weather.DROP, c);

    PendingWrite write = push("k", WriteConcern.MAJORITY);
    assertThat(b.get("k")).isEqualTo("v");
    assertThat(write.result()).isNotDone();

    b.graph.trust().apply(TrustEvent.Simple.LOSS_ACCEPTED);
    cluster.tickAfter(TestCluster.TICK, a);
    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(2));
  }

  @Test
  void debtorNeedsAMajorityOfOthersForItsOwnWrite() {
    loseJournal(a);
    cluster.network.setTo(Weather.DELAY, c);
    PendingWrite write = push("k", WriteConcern.MAJORITY);
    assertThat(write.result()).isNotDone();

    cluster.deliver();

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(2));
  }

  /** A node warms up with such writes, before it has any data. */
  @Test
  void localWriteOfADebtorWaitsForNobody() {
    loseJournal(a);

    assertThat(write("k", WriteConcern.LOCAL).result())
        .isCompletedWithValue(new WriteResult.Held(1));
  }

  @Test
  void allIsMetOnlyByAll() {
    cluster.network.setTo(Weather.DELAY, c);
    PendingWrite write = push("k", WriteConcern.ALL);
    assertThat(write.result()).isNotDone();

    cluster.deliver();

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(3));
  }

  @Test
  void membersThatAreUnknownCountAndHoldNothing() {
    cluster.unknown.add(Members.wallet(8));
    cluster.tickAll();
    PendingWrite majority = write("k", WriteConcern.MAJORITY);
    PendingWrite all = push("j", WriteConcern.ALL);
    assertThat(majority.result()).isCompletedWithValue(new WriteResult.Held(3));
    assertThat(all.result()).isNotDone();

    cluster.unknown.add(Members.wallet(9));
    cluster.unknown.add(Members.wallet(10));
    cluster.tickAll();
    PendingWrite late = push("i", WriteConcern.MAJORITY);

    assertThat(late.result()).isNotDone();
    assertThat(a.push.holders(late)).startsWith("3 of the 4");
  }

  @Test
  void acknowledgementOfALegacyMemberCounts() {
    b.isLegacy = true;
    cluster.pass(Replica.INTERVAL);
    cluster.network.setTo(Weather.DROP, c);

    PendingWrite write = push("k", WriteConcern.MAJORITY);

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(2));
  }

  /** They can't be asked for it, so a majority of the others could miss it. */
  @Test
  void legacyMembersAreNoMajorityByThemselves() {
    TestCluster mixed = new TestCluster(5);
    mixed.get(3).isLegacy = true;
    mixed.get(4).isLegacy = true;
    mixed.pass(Replica.INTERVAL);
    mixed.network.setTo(Weather.DROP, mixed.get(1), mixed.get(2));
    PendingWrite write = write(mixed.get(0), "k", WriteConcern.MAJORITY);
    mixed.tasks.runAll();
    assertThat(mixed.get(3).get("k")).isEqualTo("v");
    assertThat(mixed.get(4).get("k")).isEqualTo("v");
    assertThat(write.result()).isNotDone();
    assertThat(mixed.get(0).push.holders(write)).startsWith("1 of the 2");

    mixed.network.allFine();
    mixed.pass(Duration.ofSeconds(5));

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(4));
  }

  @Test
  void writeIsAnsweredWhateverCounterAMemberMadeUp() {
    VectorClock last = VectorClock.of(Map.of(a.wallet, Long.MAX_VALUE));
    recordsOf(a.store).merge(APP, DataRecord.tombstone("k", last, a.clock.millis()), b.wallet);

    PendingWrite write = push("k", WriteConcern.ALL);

    assertThat(c.get("k")).isEqualTo("v");
    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(3));
  }

  @Test
  void recordThatAPeerRejectsIsNotHeldByIt() {
    cluster.network.setTo(Weather.DROP, c);
    b.clock.offset(Duration.ofHours(-1));

    PendingWrite write = push("k", WriteConcern.MAJORITY);

    assertThat(b.get("k")).isNull();
    assertThat(write.result()).isNotDone();
  }

  @Test
  void soleMemberHoldsItAlone() {
    cluster.members.remove(b);
    cluster.members.remove(c);
    cluster.tick(a);

    assertThat(write("k", WriteConcern.ALL).result()).isCompletedWithValue(new WriteResult.Held(1));
  }

  @Test
  void nothingButALocalWriteIsAnsweredBeforeTheMembersAreKnown() {
    TestCluster fresh = new TestCluster(1);
    PendingWrite local = write(fresh.get(0), "k", WriteConcern.LOCAL);
    PendingWrite one = write(fresh.get(0), "j", WriteConcern.ONE);
    assertThat(local.result()).isCompletedWithValue(new WriteResult.Held(1));
    assertThat(one.result()).isNotDone();

    fresh.tickAll();

    assertThat(one.result()).isCompletedWithValue(new WriteResult.Held(1));
  }

  @Test
  void acknowledgementOfALostMemoryDoesNotCount() {
    cluster.network.setTo(Weather.DROP, c);
    PendingWrite write = push("k", WriteConcern.ALL);
    assertThat(a.push.holders(write)).startsWith("2 of the 3");

    b.restart();
    cluster.network.setTo(Weather.DELAY, b);
    cluster.tickAfter(Replica.PROBE_TTL, a);
    cluster.tick(a);
    assertThat(a.push.holders(write)).startsWith("1 of the 3");
    cluster.deliver();

    assertThat(a.push.holders(write)).startsWith("2 of the 3");
  }

  @Test
  void acknowledgementInAnIncarnationThatIsOverDoesNotCount() {
    cluster.network.setTo(Weather.DROP, c);
    PendingWrite write = push("k", WriteConcern.ALL);
    assertThat(a.push.holders(write)).startsWith("2 of the 3");

    c.catchUp.learn(new IncarnationView(b.wallet, b.catchUp.incarnation() + 1, Incarnations.NONE));
    cluster.network.setTo(Weather.FINE, c);
    cluster.time.advance(Backoff.HURRIED);
    push("other", WriteConcern.LOCAL);

    assertThat(c.get("k")).isEqualTo("v");
    assertThat(write.result()).isNotDone();
    assertThat(a.push.holders(write)).startsWith("2 of the 3");
  }

  @Test
  void newerRecordOfTheSameKeyStandsForTheOneThatItReplaced() {
    cluster.network.setTo(Weather.DELAY, b);
    cluster.network.setTo(Weather.DROP, c);
    push("before", WriteConcern.LOCAL);
    PendingWrite first = write("k", WriteConcern.MAJORITY);
    PendingWrite second = push("k", WriteConcern.MAJORITY);
    cluster.network.setTo(Weather.FINE, b);

    cluster.deliver();

    assertThat(first.result()).isCompletedWithValue(new WriteResult.Held(2));
    assertThat(second.result()).isCompletedWithValue(new WriteResult.Held(2));
  }

  /**
   * Whoever wrote it need not have seen the write, and was promised that nothing earlier counts.
   */
  @ParameterizedTest
  @CsvSource({"4, true", "5, false", "7, false"})
  void newerRecordStandsForNoWriteFromBeforeAPromise(long promisedMs, boolean isHeld) {
    PendingWrite write = new PendingWrite(a.catchUp, WriteConcern.MAJORITY, true);
    VectorClock clock = VectorClock.of(Map.of(a.wallet, 5L));
    write.stored(new DataRecord("k", new byte[] {1}, clock, 5, 0));
    DataRecord newer = new DataRecord("k", new byte[] {2}, clock, 9, 0);
    Majority ofThree = new Majority(3);

    write.acknowledged(newer, 1, b.catchUp.own(), promisedMs, Optional.empty());
    write.settle(Incarnations.NONE, ofThree, ofThree, member -> 1);
    write.endClaimed();

    assertThat(write.result())
        .isCompletedWithValue(isHeld ? new WriteResult.Held(2) : new WriteResult.Claimed());
  }

  @Test
  void writesDuringAPushGoWithTheNextOne() {
    cluster.network.setTo(Weather.DROP, c);
    cluster.network.setTo(Weather.DELAY, b);
    push("first", WriteConcern.LOCAL);
    cluster.network.setTo(Weather.FINE, b);
    cluster.network.sent.clear();
    PendingWrite last = null;
    for (int i = 0; i < 20; i++) {
      last = write("key-" + i, WriteConcern.MAJORITY);
    }
    cluster.tasks.runAll();
    assertThat(last.result()).isNotDone();

    cluster.deliver();

    assertThat(last.result()).isCompletedWithValue(new WriteResult.Held(2));
    assertThat(cluster.network.sentTo(b)).extracting(Sent::records).containsExactly(20);
  }

  /** As in a cluster whose nodes start one after the other. */
  @Test
  void memberThatWasNotThereWhenItWasFirstAskedCountsAsSoonAsItAnswers() {
    TestCluster fresh = new TestCluster(3);
    Replica first = fresh.get(0);
    fresh.get(1).up = false;
    fresh.get(2).up = false;
    fresh.tick(first);
    PendingWrite write = write(first, "k", WriteConcern.MAJORITY);
    fresh.tasks.runAll();

    fresh.get(1).up = true;
    Duration waited = Duration.ZERO;
    // No tick: what waits for the write is enough. The retries run on a real clock, too.
    while (!write.result().isDone() && waited.compareTo(Replica.PROBE_TTL) < 0) {
      Duration step = Duration.ofMillis(250);
      fresh.time.advance(step);
      waited = waited.plus(step);
      first.push.retry();
      fresh.tasks.runAll();
    }

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(2));
    assertThat(waited).isLessThanOrEqualTo(Duration.ofSeconds(2));
  }

  @Tag("ci")
  @ParameterizedTest
  @ValueSource(ints = {3, 10, 50})
  void writeCostsOneMessageToEachOtherMember(int size) {
    TestCluster many = new TestCluster(size).acquainted();
    many.network.sent.clear();

    PendingWrite write = write(many.get(0), "k", WriteConcern.ALL);
    many.tasks.runAll();

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(size));
    assertThat(many.network.sent).hasSize(size - 1);
  }

  @Test
  void writeThatTooFewHoldEndsWhereTheNodeStops() {
    cluster.network.setTo(Weather.HANG, b, c);
    PendingWrite write = write("k", WriteConcern.MAJORITY);

    a.push.stop();

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Ended());
  }

  private void loseJournal(Replica node) {
    FoundJournals none = new FoundJournals(FoundJournals.Reading.COMPLETE, 0, List.of(), Map.of());
    node.graph.trust().apply(new TrustEvent.Read(new Directory(none, Set.of(), 9)));
    node.graph.trust().apply(new TrustEvent.Reported(c.wallet, new JournalPosition(7, 0, 1, 0)));
  }

  /** Writes at a, and lets everything happen that follows at this moment. */
  private PendingWrite push(String key, WriteConcern concern) {
    PendingWrite write = write(key, concern);
    cluster.tasks.runAll();
    return write;
  }

  private PendingWrite write(String key, WriteConcern concern) {
    return write(a, key, concern);
  }

  private static PendingWrite write(Replica replica, String key, WriteConcern concern) {
    PendingWrite write = replica.push.expect(APP, key, concern, false);
    replica.push.stored(Map.of(write, replica.put(key, "v")));
    return write;
  }
}
