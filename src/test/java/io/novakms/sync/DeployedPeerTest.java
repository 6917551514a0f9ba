package io.novakms.sync;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.TestCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.testing.DeployedNode;
import io.novakms.testing.Members;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Current nodes beside a native one. */
class DeployedPeerTest {
  private final TestCluster cluster = new TestCluster(2);
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final DeployedNode deployed = new DeployedNode(Members.wallet(100), SECRET, cluster.time);
  private final ModelHost host = cluster.join(new ModelHost(deployed));

  @BeforeEach
  void join() {
    cluster.pass(Replica.INTERVAL);
  }

  /** The deployed node's push to {@code to}; whether it was taken. */
  private boolean push(Replica to) {
    boolean[] taken = {false};
    deployed.push(to.wallet, body -> taken[0] = host.isTaken(to, body));
    cluster.tasks.runAll();
    return taken[0];
  }

  private void later() {
    cluster.time.advance(Duration.ofMillis(10));
  }

  /** The deployed node takes a value, and its pushes to these nodes are lost. */
  private void writeUnpushed(String value, Replica... those) {
    deployed.put(APP, "k", value);
    for (Replica to : those) {
      deployed.push(to.wallet, body -> false);
    }
  }

  /** A node that starts as the deployed one's only peer, and has no room for its snapshot. */
  private Replica joinWithTooLittleRoom(boolean opensWithoutSnapshot) {
    deployed.put(APP, "k", "x".repeat(40_000));
    cluster.members.clear();
    Replica joining =
        cluster.add(new KmsConfig.Sync(Replica.INTERVAL, 500, 64 << 10, opensWithoutSnapshot));
    joining.restartWithoutSnapshot(Origin.SEEDED);
    return joining;
  }

  @Test
  void writesGoBothWays() {
    deployed.put(APP, "theirs", "1");
    a.put("ours", "2");
    push(a);
    cluster.pass(Replica.INTERVAL.multipliedBy(2));

    assertThat(a.get("theirs")).isEqualTo("1");
    assertThat(b.get("theirs")).isEqualTo("1");
    assertThat(deployed.get(APP, "ours")).contains("2");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2049, 100_000})
  void recordIsKeptAndPassedOnWhateverItsKey(int length) {
    String key = "k".repeat(length);
    deployed.put(APP, key, "value");

    assertThat(push(a)).isTrue();
    cluster.pass(Replica.INTERVAL.multipliedBy(2));

    assertThat(a.get(key)).isEqualTo("value");
    assertThat(b.get(key)).isEqualTo("value");
    deployed.restart();
    cluster.pass(TICK.multipliedBy(3));
    assertThat(deployed.get(APP, key)).contains("value");
  }

  @Test
  void keyThatItForgotAndWroteAnewIsTakenAndNotDeletedByTheNextFullPush() {
    for (int i = 0; i < 5; i++) {
      deployed.put(APP, "k", "old " + i);
    }
    later();
    deployed.delete(APP, "k");
    push(a);
    assertThat(a.get("k")).isNull();
    later();
    deployed.forget();
    deployed.put(APP, "k", "new");
    assertThat(deployed.record(APP, "k").path("version").path(deployed.wallet().address()).asInt())
        .isEqualTo(1);

    push(a);

    assertThat(a.get("k")).isEqualTo("new");
    cluster.pass(Duration.ofMinutes(130), Duration.ofSeconds(30));
    assertThat(deployed.get(APP, "k")).contains("new");
    assertThat(b.get("k")).isEqualTo("new");
  }

  @Test
  void expiredRecordIsNotPushedToItAndDeletesNothingThere() {
    for (int i = 0; i < 5; i++) {
      deployed.put(APP, "k", "short " + i, 1000);
    }
    push(a);
    cluster.time.advance(Duration.ofSeconds(2));
    deployed.forget();
    deployed.put(APP, "k", "new");

    // What went before is known to them, and what is new has not been pushed yet.
    cluster.pass(Duration.ofMinutes(130), Duration.ofSeconds(30));

    assertThat(deployed.get(APP, "k")).contains("new");
    assertThat(a.get("k")).isEqualTo("new");
    assertThat(cluster.network.sentTo(host))
        .filteredOn(sent -> sent.type().equals("delta"))
        .noneMatch(sent -> sent.body().path("data").toString().contains("\"ttl_ms\":1000"));
  }

  @Test
  void closedNodeTakesDeltasWhileItsSecretIsVerified() {
    a.serving = false;
    a.verified = true;
    deployed.put(APP, "k", "1");

    assertThat(push(a)).isTrue();

    assertThat(a.get("k")).isEqualTo("1");
  }

  @Test
  void whatItPushedWhileThisNodeWasClosedIsPulledAfterReopening() {
    a.serving = false;
    deployed.put(APP, "k", "1");
    assertThat(push(a)).isFalse();
    assertThat(push(a)).as("its cursor has moved on").isFalse();
    a.serving = true;
    cluster.pass(TICK);
    assertThat(a.get("k")).isNull();

    a.reopen();
    cluster.pass(TICK);

    assertThat(a.get("k")).isEqualTo("1");
  }

  @Test
  void snapshotIsPulledAfterItWasUnreachable() {
    host.up = false;
    cluster.pass(Replica.PROBE_TTL.multipliedBy(2));
    writeUnpushed("1", a);
    host.up = true;

    cluster.pass(Replica.PROBE_TTL.plus(TICK));

    assertThat(a.get("k")).isEqualTo("1");
  }

  @Test
  void snapshotIsPulledAfterItWasClosed() {
    deployed.closed = true;
    cluster.pass(TICK.multipliedBy(2));
    writeUnpushed("1", a);
    deployed.closed = false;

    cluster.pass(TICK.multipliedBy(2));

    assertThat(a.get("k")).isEqualTo("1");
  }

  @Test
  void whatWasLostOnItsWayIsPulledWithinAnInterval() {
    deployed.put(APP, "k", "1");
    push(a);
    push(b);
    later();
    writeUnpushed("2", a, b);

    cluster.pass(Replica.INTERVAL.plus(TICK));

    assertThat(a.get("k")).isEqualTo("2");
    assertThat(b.get("k")).isEqualTo("2");
  }

  @Test
  void pullThatFailsIsTriedAgain() {
    cluster.network.set(a, host, Weather.HANG);
    a.reopen();
    writeUnpushed("1", a);
    cluster.pass(Duration.ofSeconds(30));
    cluster.network.allFine();

    cluster.pass(Duration.ofMinutes(3));

    assertThat(a.get("k")).isEqualTo("1");
  }

  @Test
  void pullThatHangsIsGivenUpAfterTwiceTheTimeOfARequest() {
    cluster.network.set(a, host, Weather.HANG);
    a.reopen();
    cluster.tick(a);
    cluster.network.allFine();
    deployed.put(APP, "k", "1");

    cluster.tickAfter(Replica.REQUEST_TIME.multipliedBy(2).minusNanos(1), a);
    assertThat(a.get("k")).isNull();
    cluster.tickAfter(Duration.ofNanos(1), a);
    cluster.tick(a);

    assertThat(a.get("k")).isEqualTo("1");
  }

  @Test
  void snapshotOfAppsThatTheRegistryDidNotTellOfIsPulledAgainSoon() {
    a.registryAnswers = false;
    writeUnpushed("1", a, b);
    a.reopen();
    cluster.pass(TICK);
    a.registryAnswers = true;

    cluster.pass(Duration.ofMinutes(1));

    assertThat(a.get("k")).isEqualTo("1");
  }

  @Test
  void nodesThatCanBeAskedAreNotPulledFrom() {
    cluster.network.sent.clear();
    a.reopen();
    cluster.pass(Duration.ofHours(3), Duration.ofSeconds(30));

    assertThat(cluster.network.sent)
        .filteredOn(sent -> sent.type().startsWith("snapshot"))
        .isNotEmpty()
        .allMatch(sent -> sent.to().equals(deployed.wallet()));
  }

  @Test
  void seededNodeThatRestartedQuicklyGetsEverythingWithinATick() {
    for (int i = 0; i < 20; i++) {
      a.put("key " + i, "value " + i);
    }
    deployed.put(APP, "its own", "1");
    push(a);
    cluster.pass(Replica.INTERVAL.multipliedBy(2));
    assertThat(deployed.get(APP, "key 7")).contains("value 7");

    deployed.restart();
    cluster.pass(TICK.multipliedBy(2));

    assertThat(deployed.get(APP, "key 7")).contains("value 7");
    assertThat(deployed.get(APP, "its own")).contains("1");
  }

  @Test
  void snapshotThatIsTooLargeForThisNodeIsAReasonOfItsOwn() {
    Replica joining = joinWithTooLittleRoom(false);

    NotReady missing = cluster.missing(joining).orElseThrow();

    assertThat(missing.reason()).isEqualTo(Reason.SNAPSHOT_TOO_LARGE);
    assertThat(missing.detail())
        .contains("https://" + deployed.wallet() + ".example", "KMS_OPEN_WITHOUT_SNAPSHOT");
    assertThat(joining.pull.isComplete(SECRET.hash())).isFalse();
    // Once there is room, the snapshot is taken, and the node opens.
    deployed.restart();
    deployed.put(APP, "k", "small");
    assertThat(cluster.missing(joining)).isEmpty();
    assertThat(joining.get("k")).isEqualTo("small");
    assertThat(joining.pull.isComplete(SECRET.hash())).isTrue();
  }

  @Test
  void operatorCanOpenWithoutASnapshotThatIsTooLarge() {
    assertThat(cluster.missing(joinWithTooLittleRoom(true))).isEmpty();
  }
}
