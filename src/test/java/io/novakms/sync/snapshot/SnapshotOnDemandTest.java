package io.novakms.sync.snapshot;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.model.KmsException;
import io.novakms.peer.Peer;
import io.novakms.store.TestStores;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What comes of a snapshot that an operator asks for. */
class SnapshotOnDemandTest {
  private static final Duration TIME = Duration.ofSeconds(30);

  private final TestCluster cluster = new TestCluster(2, Replica.settings(10, 1 << 20));
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final SnapshotOnDemand snapshots = a.graph.replication().snapshots;

  @Test
  void everythingThatThePeerHasIsMerged() throws Exception {
    b.fill(95);
    cluster.time.advance(Duration.ofSeconds(1));
    a.put("key-3", "written here, later");
    a.put("own", "1");

    PullReport report = pull();

    assertThat(report.complete()).isTrue();
    assertThat(report.records()).isEqualTo(95);
    assertThat(report.merged()).isEqualTo(94);
    assertThat(a.get("key-3")).isEqualTo("written here, later");
    assertThat(a.contents()).hasSize(96);
    assertThat(a.get("own")).isEqualTo("1");
  }

  @Test
  void secondPullChangesNothing() throws Exception {
    b.fill(25);
    pull();

    PullReport again = pull();

    assertThat(again).isEqualTo(new PullReport(true, "the snapshot is complete", 25, 0, 0));
  }

  @Test
  void peerThatGivesNoPagesIsAskedForAllAtOnce() throws Exception {
    b.isLegacy = true;
    b.fill(25);

    assertThat(pull().records()).isEqualTo(25);
    assertThat(cluster.network.sent).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(
      value = Weather.class,
      names = {"DROP", "LOSE_ANSWER", "CORRUPT", "CLOSED", "FORBID", "BAD_REQUEST"})
  void peerThatDoesNotGiveItIsToldOf(Weather weather) throws Exception {
    b.fill(5);
    cluster.network.set(a, b, weather);

    PullReport report = pull();

    assertThat(report.complete()).isFalse();
    assertThat(report.detail()).isNotBlank().doesNotContain("the snapshot is complete");
    assertThat(report.merged()).isZero();
  }

  @Test
  void recordsAreCheckedAsAlways() throws Exception {
    b.fill(3);
    TestStores.put(b.store, APP, "foreign", new byte[60], 0);

    PullReport report = pull();

    assertThat(report.rejected()).isEqualTo(1);
    assertThat(a.contents()).hasSize(3);
  }

  @Test
  void secondPullIsRefusedWhileOneRuns() throws Exception {
    b.fill(3);
    AtomicReference<Throwable> refusal = new AtomicReference<>();
    b.onAnswer =
        () -> {
          b.onAnswer = () -> {};
          refusal.set(catchThrowable(this::pull));
        };

    assertThat(pull().complete()).isTrue();

    assertThat(refusal.get()).isInstanceOf(KmsException.class).hasMessageContaining("another");
  }

  @Test
  void pullThatRunsOutOfTimeEndsAndAllowsTheNext() throws Exception {
    cluster.network.set(a, b, Weather.HANG);
    assertThat(snapshots.pull(SECRET, peer(), Duration.ofMillis(1)).complete()).isFalse();

    cluster.network.allFine();

    assertThat(pull().complete()).isTrue();
  }

  @Test
  void nextPullContinuesAnIncompleteOne() throws Exception {
    b.fill(95);
    b.onAnswer = () -> cluster.time.advance(TIME.dividedBy(2));
    assertThat(pull().records()).isEqualTo(20);
    b.onAnswer = () -> {};

    assertThat(pull().records()).isEqualTo(75);
  }

  @Test
  void requestInFlightEndsWithItsPull() throws Exception {
    b.fill(95);
    b.onAnswer = () -> cluster.network.set(a, b, Weather.HANG);

    snapshots.pull(SECRET, peer(), Duration.ofMillis(1));

    assertThat(cluster.network.hanging).singleElement().matches(CompletableFuture::isCancelled);
  }

  private PullReport pull() throws InterruptedException {
    return snapshots.pull(SECRET, peer(), TIME);
  }

  private Peer peer() {
    return cluster.peersOf(a).peer(b.wallet).orElseThrow();
  }
}
