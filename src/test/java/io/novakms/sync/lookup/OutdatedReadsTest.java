package io.novakms.sync.lookup;

import static io.novakms.sync.Replica.APP;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.RecordKey;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.store.TestStores;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.TestCluster;
import io.novakms.sync.WaitingRequests;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The reads of node a, whose disk has refused records. All members begin with the same values. */
class OutdatedReadsTest {
  private static final Duration TIMEOUT = Duration.ofMillis(100);
  private static final Duration PAUSE = Duration.ofSeconds(10);
  private static final Duration MOMENT = Duration.ofMillis(1);

  private final TestCluster cluster = TestCluster.immediate(3);
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);
  private Consumer<ObjectNode> onResponse = response -> {};
  private long refusals = 1;
  private int waits;
  private OutdatedReads reads;

  @BeforeEach
  void storeTwoValues() {
    a.put("first", "old");
    a.put("second", "old");
    cluster.pass(Replica.INTERVAL);
    cluster.network.sent.clear();
    SyncContext context =
        a.context(
            new InstantTimeouts(() -> waits++),
            ScriptedPeers.answering(
                (peer, request, mac, time) ->
                    cluster
                        .network
                        .from(a.wallet)
                        .sync(peer, request, mac, time)
                        .whenComplete((json, failure) -> onResponse.accept((ObjectNode) json))));
    reads =
        new OutdatedReads(
            new OutdatedReads.Parts(
                context,
                a.store,
                a.graph.peers()::current,
                a.graph.replication().intake,
                new WaitingRequests(context.scheduler(), context.ticker()),
                TIMEOUT),
            () -> refusals);
  }

  @Test
  void nodeWhoseDiskRefusedNothingAsksNobody() {
    refusals = 0;

    assertThat(refresh("first").get(0).get()).isEqualTo(key("first"));

    assertThat(cluster.network.sent).isEmpty();
  }

  @Test
  void doubtLastsTwoSyncIntervalsAfterTheLatestRefusal() {
    assertThat(reads.isInDoubt()).isTrue();
    cluster.time.advance(Replica.INTERVAL.multipliedBy(2).minus(MOMENT));
    assertThat(reads.isInDoubt()).isTrue();
    cluster.time.advance(MOMENT);
    assertThat(reads.isInDoubt()).isFalse();

    refusals++;

    assertThat(reads.isInDoubt()).isTrue();
  }

  @Test
  void laterValueAndLaterDeletionAreStoredBeforeTheRead() {
    b.put("first", "new");
    TestStores.delete(c.store, APP, "second");

    assertThat(refresh("first", "second").stream().map(Attempt::get))
        .containsExactly(key("first"), key("second"));

    assertThat(a.get("first")).isEqualTo("new");
    assertThat(a.get("second")).isNull();
    assertThat(cluster.network.sentTo(b)).hasSize(1);
  }

  @Test
  void onlyTheKeyWhoseChangeCannotBeStoredIsUnavailable() {
    b.put("second", "new");
    a.disk =
        () -> {
          throw new KmsException(KmsException.Kind.STORAGE_FULL, "the disk is full");
        };

    List<Attempt<RecordKey>> results = refresh("first", "second");

    assertThat(results.get(0).get()).isEqualTo(key("first"));
    assertRefusedAs(KmsException.Kind.UNAVAILABLE, results.get(1)::get)
        .hasMessageContaining("has changed");
  }

  @Test
  void silentMinorityDoesNotDelayARead() {
    b.put("first", "new");
    cluster.network.set(a, c, Weather.HANG);

    refresh("first");

    assertThat(a.get("first")).isEqualTo("new");
    assertThat(waits).isZero();
  }

  @Test
  void readWaitsForAMajorityAlthoughOneMemberFailsAtOnce() {
    b.up = false;
    cluster.network.set(a, c, Weather.HANG);

    refresh("first");

    assertThat(waits).isOne();
  }

  @Test
  void membersThatFailAtOnceCauseNoWaitAndNoPause() {
    b.up = false;
    c.up = false;

    assertThat(refresh("first").get(0).get()).isEqualTo(key("first"));

    assertThat(waits).isZero();
    assertThat(reads.isInDoubt()).isTrue();
  }

  @Test
  void silentMajorityIsNotAwaitedAgainForTenSeconds() {
    cluster.network.setFrom(Weather.HANG, a);
    assertThat(refresh("first").get(0).get()).isEqualTo(key("first"));

    cluster.time.advance(PAUSE.minus(MOMENT));
    refresh("first");
    assertThat(waits).isOne();

    cluster.time.advance(MOMENT);
    refresh("first");
    assertThat(waits).isEqualTo(2);
  }

  @Test
  void keysThatAResponseLeftOutAreAskedForAgain() {
    onResponse = response -> response.put("whole", 1);

    assertThat(refresh("first", "second").get(1).get()).isEqualTo(key("second"));

    assertThat(cluster.network.sentTo(b))
        .extracting(sent -> sent.body().findValuesAsString("key"))
        .containsExactly(List.of("first", "second"), List.of("second"));
  }

  @Test
  void keysThatWereNotAskedForInTimeAreUnavailable() {
    onResponse = response -> response.put("whole", 1);
    b.onAnswer = () -> cluster.time.advance(TIMEOUT);

    List<Attempt<RecordKey>> results = refresh("first", "second");

    assertThat(results.get(0).get()).isEqualTo(key("first"));
    assertRefusedAs(KmsException.Kind.UNAVAILABLE, results.get(1)::get)
        .hasMessageContaining("may have changed");
  }

  private List<Attempt<RecordKey>> refresh(String... keys) {
    return reads.refresh(Replica.SECRET, Stream.of(keys).map(OutdatedReadsTest::key).toList());
  }

  private static RecordKey key(String name) {
    return new RecordKey(APP, name);
  }
}
