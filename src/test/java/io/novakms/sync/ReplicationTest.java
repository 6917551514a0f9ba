package io.novakms.sync;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.INTERVAL;
import static io.novakms.sync.Replica.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.model.AppId;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.store.TestStores;
import io.novakms.sync.FakeNetwork.Sent;
import io.novakms.sync.FakeNetwork.Weather;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole replicas that write, fail and restart: what they hold in the end. */
class ReplicationTest {
  private final TestCluster cluster = new TestCluster(3);
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);

  @Test
  void writesAndDeletesReachEveryReplica() {
    a.put("k", "from a");
    b.put(AppId.of(8), "k", "from b");
    c.put("gone", "x");
    cluster.settle();
    assertThat(a.get("gone")).isEqualTo("x");
    TestStores.delete(a.store, APP, "gone");

    cluster.settle();

    assertThat(c.get("k")).isEqualTo("from a");
    assertThat(a.get(AppId.of(8), "k")).isEqualTo("from b");
    assertThat(c.get("gone")).isNull();
    assertThat(c.contents()).hasSize(3);
  }

  @Test
  void lastOfConcurrentWritesWinsEverywhere() {
    a.put("k", "first");
    cluster.time.advance(Duration.ofMillis(1));
    b.put("k", "second");

    cluster.settle();

    assertThat(cluster.replicas).extracting(r -> r.get("k")).containsOnly("second");
  }

  @ParameterizedTest
  @EnumSource(
      value = Weather.class,
      names = {"DROP", "LOSE_ANSWER", "HANG", "CORRUPT", "CLOSED", "FORBID", "BAD_REQUEST"})
  void failingPeerDelaysNoOtherAndMissesNothing(Weather weather) {
    cluster.settle();
    cluster.network.setTo(weather, c);
    for (int i = 0; i < 100; i++) {
      a.put("key-" + i, "v" + i);
      cluster.pass(Duration.ofSeconds(5));
    }
    cluster.pass(INTERVAL);

    assertThat(b.contents()).isEqualTo(a.contents()).hasSize(100);
    cluster.network.allFine();
    cluster.settle();
    assertThat(c.contents()).hasSize(100);
  }

  @Test
  void replicaThatIsDownGetsWhatWasWrittenMeanwhile() {
    a.put("before", "1");
    cluster.settle();
    c.up = false;
    b.put("meanwhile", "2");
    cluster.pass(Duration.ofHours(3));
    assertThat(a.get("meanwhile")).isEqualTo("2");

    c.up = true;
    cluster.settle();

    assertThat(c.get("meanwhile")).isEqualTo("2");
  }

  @Test
  void valueThatOneThatExpiredHadReplacedDoesNotComeBack() {
    a.put("k", "v1");
    cluster.settle();
    cluster.network.setTo(Weather.DROP, b);
    cluster.network.setFrom(Weather.DROP, b);
    a.put(APP, "k", "v2", Duration.ofSeconds(60));
    cluster.pass(Duration.ofMinutes(20));
    assertThat(c.get("k")).isNull();
    assertThat(b.get("k")).isEqualTo("v1");

    cluster.network.allFine();
    cluster.settle();

    assertThat(cluster.replicas).extracting(r -> r.get("k")).containsOnlyNulls();
  }

  @ParameterizedTest
  @CsvSource({"true, NONE", "true, DOWN", "false, NONE", "false, DOWN", "false, CLOSED"})
  void restartedReplicaGetsEverythingAgain(boolean tellsEpoch, Sign sign) {
    a.put("from-a", "1");
    b.put("from-b", "2");
    c.put("from-c", "3");
    cluster.settle();
    if (!tellsEpoch) {
      c.isLegacy = true;
      cluster.pass(INTERVAL);
    }

    if (sign == Sign.DOWN) {
      c.up = false;
      cluster.pass(INTERVAL);
      c.up = true;
    }
    c.restart();
    if (sign == Sign.CLOSED) {
      c.serving = false;
      cluster.pass(INTERVAL);
      c.serving = true;
    }
    assertThat(c.contents()).isEmpty();
    cluster.settle();

    assertThat(c.contents()).hasSize(3);
  }

  /** What the others can see of a restart. */
  enum Sign {
    NONE,
    DOWN,
    CLOSED
  }

  @Test
  void restartInTheMiddleOfAPushIsNoticedByTheAnswerAlone() {
    TestCluster small = new TestCluster(2, settings(10, 50L << 20)).withoutRepair();
    Replica sender = small.get(0);
    Replica receiver = small.get(1);
    small.tickAll();
    sender.fill(100);
    small.network.set(sender, receiver, Weather.DELAY);
    small.tickAfter(INTERVAL, sender);
    for (int batch = 0; batch < 5; batch++) {
      small.deliver();
    }
    assertThat(receiver.contents()).hasSize(50);

    receiver.restart();
    small.network.allFine();
    small.deliver();

    assertThat(receiver.contents()).isEqualTo(sender.contents()).hasSize(100);
  }

  /**
   * The peer's clock is ahead, so that the times and counters of a node that replaces its values
   * are ahead, too; the restart forgets that, and is over before the node's own clock gets there.
   */
  @Test
  void quickRestartsWithAPeerAheadKeepAllWrites() {
    Duration moment = Duration.ofSeconds(1);
    TestCluster quick = new TestCluster(3, new KmsConfig.Sync(moment, 500, 50L << 20, false));
    Replica node = quick.get(0);
    Replica ahead = quick.get(1);
    ahead.clock.offset(Replica.SKEW.dividedBy(2));
    quick.settle();
    for (int round = 0; round < 20; round++) {
      ahead.put("shared", "of the peer " + round);
      quick.pass(moment.multipliedBy(2), moment);
      node.put("shared", "before " + round);
      node.put("before-" + round, "1");
      quick.pass(moment.multipliedBy(2), moment);
      assertThat(ahead.get("shared")).isEqualTo("before " + round);

      node.restartWithoutSnapshot(Origin.SEEDED);
      assertThat(quick.missing(node)).isEmpty();
      node.put("shared", "after " + round);
      node.put("after-" + round, "1");
      quick.settle();

      assertThat(quick.replicas)
          .extracting(replica -> replica.get("shared"))
          .containsOnly("after " + round);
    }
    assertThat(ahead.contents()).hasSize(1 + 2 * 20);
  }

  @Test
  void replicaThatRestartsGivesItsRecordsBackToTheOneThatWroteThem() {
    a.put("k", "v");
    cluster.members.remove(c);
    cluster.pass(INTERVAL);
    assertThat(b.get("k")).isEqualTo("v");

    a.restart();
    cluster.pass(INTERVAL);

    assertThat(a.get("k")).isEqualTo("v");
  }

  @Test
  void recordThatALateRequestOfAnEndedIncarnationBringsGoesBackToItsSender() {
    cluster.members.remove(c);
    cluster.settle(a, b);
    cluster.network.set(b, a, Weather.DELAY);
    b.put("k", "v");
    cluster.tickAfter(INTERVAL, b);
    b.restart();
    cluster.time.advance(Duration.ofSeconds(1));
    cluster.network.allFine();
    cluster.pass(Duration.ofSeconds(15));

    cluster.deliver();
    cluster.settle(a, b);

    assertThat(b.get("k")).isEqualTo("v");
  }

  @Test
  void restartedSenderPushesItsNewFeedFromItsStart() {
    a.put("old", "1");
    cluster.settle();
    a.restart();
    cluster.time.advance(Duration.ofSeconds(1));
    a.put("new", "2");
    a.put("old", "3");

    cluster.settle();

    assertThat(b.get("new")).isEqualTo("2");
    assertThat(c.get("old")).isEqualTo("3");
  }

  @Test
  void removedAndReturnedMemberGetsEverythingEvenWhereItRestartedUnseen() {
    c.put("from-c", "1");
    cluster.settle();
    cluster.members.remove(c);
    cluster.pass(INTERVAL);
    assertThat(a.push.status()).hasSize(1);
    c.restart();
    cluster.members.add(c);

    cluster.settle();

    assertThat(c.get("from-c")).isEqualTo("1");
  }

  @Test
  void storeLargerThanAnyLimitArrivesInBatchesWithinTheLimits() {
    int maxPayload = 65_536;
    TestCluster small = new TestCluster(2, settings(50, maxPayload));
    Replica sender = small.get(0);
    for (int i = 0; i < 1000; i++) {
      sender.put(AppId.of(1 + i % 5), "käy \"" + i, "x".repeat(i * 7));
    }

    small.settle();

    assertThat(small.get(1).contents()).hasSize(1000);
    assertThat(small.network.sent)
        .hasSizeGreaterThan(100)
        .allSatisfy(
            sent -> {
              assertThat(sent.records()).isLessThanOrEqualTo(50);
              assertThat(FakeNetwork.envelopeBytes(sent.body().toString()))
                  .isLessThanOrEqualTo(maxPayload);
            });
  }

  @Test
  void bodiesStayWellBelowALargeLimitOfPayloads() {
    for (int i = 0; i < 40; i++) {
      a.put("key-" + i, "x".repeat(100_000));
    }

    cluster.settle();

    assertThat(cluster.network.sent)
        .allSatisfy(
            sent ->
                assertThat(sent.body().toString().length())
                    .isLessThanOrEqualTo((int) Payload.BATCH_BYTES));
  }

  @Test
  void recordThatCameFromAPeerIsNotSentBackToIt() {
    cluster.settle();
    cluster.network.sent.clear();
    a.put("k", "v");

    cluster.settle();
    cluster.pass(INTERVAL.multipliedBy(3));

    assertThat(cluster.network.sent.stream().filter(sent -> sent.records() > 0))
        .isNotEmpty()
        .noneMatch(sent -> sent.to().equals(a.wallet));
  }

  @Test
  void quietClusterOnlyComparesDigests() {
    a.put("k", "v");
    cluster.settle();
    cluster.pass(INTERVAL);
    cluster.network.sent.clear();

    cluster.pass(Duration.ofHours(2));

    assertThat(cluster.network.sent)
        .extracting(Sent::type)
        .containsOnly("repair")
        .hasSizeBetween(350, 370);
  }

  @Test
  void recordOfTooFarAheadAClockArrivesOnceItsTimeHasCome() {
    cluster.settle();
    a.clock.offset(Duration.ofMinutes(5));
    a.put("early", "1");
    b.put("other", "2");
    cluster.pass(INTERVAL);
    assertThat(b.get("early")).isNull();
    assertThat(a.progress(b).recordsRejected()).isPositive();
    assertThat(a.progress(b).retriesRejected()).isTrue();

    cluster.pass(Duration.ofMinutes(15));

    assertThat(b.get("early")).isEqualTo("1");
    assertThat(a.progress(b).retriesRejected()).isFalse();
    cluster.settle();
  }

  @Test
  void recordThatIsTooLargeForOnePeerKeepsNothingElseFromIt() {
    TestCluster mixed = new TestCluster(1, settings(500, 50L << 20));
    Replica large = mixed.get(0);
    Replica small = mixed.add(settings(500, 65_536));
    large.put("a", "1");
    large.put("large", "x".repeat(100_000));
    large.put("z", "2");

    mixed.pass(INTERVAL);

    assertThat(small.get("a")).isEqualTo("1");
    assertThat(small.get("z")).isEqualTo("2");
    assertThat(large.progress(small).recordsSkipped()).isPositive();
    large.put("large", "now it fits");
    mixed.settle();
    assertThat(small.get("large")).isEqualTo("now it fits");
  }

  @Test
  void peerThatRefusesLargeBodiesGetsSmallOnes() {
    cluster.settle();
    a.fill(40);
    cluster.network.set(a, b, Weather.ONE_AT_A_TIME);

    cluster.pass(INTERVAL.multipliedBy(2));

    assertThat(b.contents()).isEqualTo(a.contents());
    assertThat(a.progress(b).recordsSkipped()).isZero();
  }

  @Tag("ci")
  @Test
  void senderRemembersNoMoreOfAPeerThatIsAwayHoweverMuchItMisses() {
    cluster.settle();
    cluster.network.setTo(Weather.HANG, c);
    for (int i = 0; i < 50; i++) {
      a.fill(200);
      cluster.pass(INTERVAL);
    }

    long open = cluster.network.hanging.stream().filter(call -> !call.isDone()).count();

    assertThat(open).isLessThanOrEqualTo(2);
    assertThat(b.contents()).isEqualTo(a.contents());
    assertThat(cluster.network.sent)
        .extracting(Sent::records)
        .allMatch(records -> records <= Replica.SETTINGS.batchSize());
  }
}
