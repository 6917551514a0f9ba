package io.novakms.sync;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.INTERVAL;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException.Kind;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.secret.TestGenerations;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.StoreDigest;
import io.novakms.store.TestStores;
import io.novakms.sync.FakeNetwork.Weather;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the nodes of a cluster keep in memory when its master secret is rotated. */
class RotatedClusterTest {

  private static final VerifiedSecret FIRST = TestGenerations.verified(1);
  private static final VerifiedSecret THIRD = TestGenerations.verified(3);

  private final TestCluster cluster = new TestCluster(3);
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);

  @BeforeEach
  void allHoldTheSame() {
    a.put("old", "1");
    cluster.settle();
  }

  @Test
  void keepsRecordsEpochIncarnationAndCatchUpWithoutAskingAPeer() {
    Map<String, DataRecord> records = a.contents();
    UUID epoch = a.store.feed().epoch();
    long incarnation = a.catchUp.incarnation();
    cluster.network.sent.clear();

    rotate(FIRST, a);

    assertThat(cluster.network.sent).isEmpty();
    assertThat(a.contents()).isEqualTo(records);
    assertThat(a.get("old")).isEqualTo("1");
    assertThat(a.store.feed().epoch()).isEqualTo(epoch);
    assertThat(a.catchUp.incarnation()).isEqualTo(incarnation);
    assertThat(a.catchUp.caughtUpView(FIRST.hash())).isPresent();
    assertThat(a.pull.isComplete(FIRST.hash())).isTrue();
  }

  @Test
  void doesNotPushOldRecordsAgain() {
    rotate(FIRST, a, b, c);
    cluster.network.sent.clear();

    a.put("new", "2");
    cluster.settle();

    assertThat(c.get("new")).isEqualTo("2");
    assertThat(cluster.network.sent).noneMatch(sent -> sent.body().toString().contains("\"old\""));
  }

  @Test
  void refusesLateRequestsOfTheOlderGeneration() {
    rotate(FIRST, a);

    assertRefusedAs(Kind.UNAVAILABLE, () -> a.store.under(SECRET.hash()));
    assertThat(a.catchUp.caughtUpView(SECRET.hash())).isEmpty();
    assertThat(a.pull.isComplete(SECRET.hash())).isFalse();
  }

  @Test
  void nodeThatSkipsGenerationsExchangesWhatWasWrittenMeanwhile() {
    rotate(FIRST, a, b);
    a.put("first", "2");
    c.put("late", "3");
    cluster.pass(INTERVAL.multipliedBy(2));
    assertThat(a.get("late")).isNull();
    assertThat(c.get("first")).isNull();

    rotate(THIRD, a, b, c);
    cluster.settle();

    assertThat(c.get("first")).isEqualTo("2");
    assertThat(a.get("late")).isEqualTo("3");
  }

  @Test
  void dataThatWasSetAsideReturnsWithALaterGenerationOfItsSecret() {
    cluster.network.setTo(Weather.CLOSED, b, c);
    a.secret = TestSecrets.verified(9);
    cluster.missing(a);
    assertThat(a.contents()).isEmpty();

    rotate(FIRST, a);

    assertThat(a.get("old")).isEqualTo("1");
    assertThat(a.catchUp.caughtUpView(FIRST.hash())).isPresent();
  }

  @Test
  void emptyNodeHasNotCaughtUpBecauseItCreatedTheLatestGeneration() {
    a.secret = FIRST;
    a.restartWithoutSnapshot(Origin.GENERATED);
    a.know(cluster.peersOf(a));

    a.pull.prepare(FIRST);

    assertThat(a.catchUp.status().isCaughtUp()).isFalse();
  }

  @Test
  void hashesALargeStoreAfterTheGateMayOpen() {
    a.fill(10_000);
    cluster.settle();
    StoreDigest before = a.graph.replication().intake.digest(SECRET);

    rotate(FIRST, a, b);

    assertRefusedAs(Kind.UNAVAILABLE, () -> a.graph.replication().intake.digest(FIRST));
    assertRefusedAs(Kind.UNAVAILABLE, () -> before.records(0));
    // The writes meet records that the new digest has, and records that it lacks so far.
    for (int i = 0; i < 10_000; i += 50) {
      recordsOf(b.store).merge(APP, a.put("key-" + i, "changed"), a.wallet);
      recordsOf(b.store)
          .merge(APP, TestStores.delete(a.store, APP, "key-" + (i + 1)).orElseThrow(), a.wallet);
    }
    cluster.tasks.runAll();
    c.secret = FIRST;
    c.restart();
    Replica.changes(a.store).forEach(one -> recordsOf(c.store).merge(APP, one.record(), a.wallet));

    assertThat(sum(a)).isEqualTo(sum(b)).isEqualTo(sum(c)).isNotZero();
  }

  private static long sum(Replica replica) {
    return replica.graph.replication().intake.digest(replica.secret).sum(0, StoreDigest.BUCKETS);
  }

  private void rotate(VerifiedSecret secret, Replica... replicas) {
    for (Replica replica : replicas) {
      replica.secret = secret;
      assertThat(cluster.missing(replica)).isEmpty();
    }
  }
}
