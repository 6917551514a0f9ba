package io.novakms.sync;

import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.AppId;
import io.novakms.peer.PeerFaults;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.testing.DeployedNode;
import io.novakms.testing.Members;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What two nodes of this kind say to be absent beside one of the kind that is deployed. */
class DeployedPeerMissesTest {
  private static final AppId APP = AppId.of(7);
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final String TOO_LARGE = "too large for it";

  /** How long it takes for an answer. */
  private static final Duration ANSWER = Duration.ofMillis(10);

  private final TestCluster cluster = new TestCluster(2, Replica.SETTINGS, Runnable::run);
  private final Replica a = cluster.get(0);
  private final DeployedNode deployed = new DeployedNode(Members.wallet(100), SECRET, cluster.time);
  private final ModelHost host =
      new ModelHost(deployed.wallet(), deployed::status, (from, body) -> answer(body));

  @BeforeEach
  void join() {
    cluster.network.add(host);
    cluster.legacy.add(deployed.wallet());
    deployed.put(APP, "old", "1");
    a.put(APP, "ours", "1");
    cluster.pass(TICK.multipliedBy(4));
    assertThat(a.catchUp.status().isCaughtUp()).isTrue();
    cluster.network.sent.clear();
  }

  private ObjectNode answer(ObjectNode body) {
    if (body.toString().contains(TOO_LARGE)) {
      throw PeerFaults.refused(413);
    }
    cluster.time.advance(ANSWER);
    return deployed.answer(body);
  }

  private Optional<String> find(String key) {
    return a.find(APP, key);
  }

  private void writeThatReachesNoOther(String key, String value) {
    deployed.put(APP, key, value);
    cluster.replicas.forEach(replica -> deployed.push(replica.wallet, body -> false));
  }

  private long snapshots() {
    return cluster.network.sent.stream().filter(s -> s.type().equals("snapshot_request")).count();
  }

  @Test
  void whatItTookWhileItReachedNoOtherIsNotSaidToBeAbsent() {
    writeThatReachesNoOther("k", "v");

    assertThat(find("k")).contains("v");
  }

  @Test
  void soItIsWhereItDeletedAnotherMeanwhile() {
    deployed.delete(APP, "old");
    writeThatReachesNoOther("k", "v");

    assertThat(find("k")).as("though the number of its keys is the same").contains("v");
  }

  @Test
  void soItIsWhileItLacksAsManyValuesOfThisNode() {
    a.put(APP, "on its way", "1");
    writeThatReachesNoOther("k", "v");

    assertThat(find("k")).contains("v");
  }

  @Test
  void soItIsWhereItRefusedAsManyValuesOfThisNode() {
    a.put(APP, TOO_LARGE, "1");
    writeThatReachesNoOther("k", "v");
    assertThat(find("k")).contains("v");
    cluster.network.sent.clear();

    assertThat(find("never")).isEmpty();

    assertThat(snapshots()).as("nothing changed since").isZero();
  }

  @Test
  void soItIsWhereAsManyValuesHaveExpired() {
    a.put(APP, "short", "1", Duration.ofSeconds(1));
    cluster.pass(TICK.multipliedBy(4), Duration.ofMillis(100));
    a.put(APP, "short", "1", Duration.ofSeconds(1));
    assertThat(find("never")).isEmpty();
    cluster.time.advance(Duration.ofSeconds(2));
    writeThatReachesNoOther("k", "v");

    assertThat(find("k")).contains("v");
  }

  @Test
  void oldValueIsReplacedAtTheNextTickThatSeesMoreKeysThere() {
    cluster.time.advance(Duration.ofMillis(10));
    writeThatReachesNoOther("old", "2");
    writeThatReachesNoOther("k", "v");

    cluster.pass(TICK);

    assertThat(a.get(APP, "old")).isEqualTo("2");
    assertThat(cluster.get(1).get(APP, "k")).isEqualTo("v");
  }

  @Test
  void missesThatFollowEachOtherCostOneSnapshotWhereTheNumberOfKeysFits() {
    assertThat(find("never")).isEmpty();
    a.put(APP, "here", "1");
    assertThat(find("never")).isEmpty();
    assertThat(find("neither")).isEmpty();

    assertThat(snapshots()).isEqualTo(1);
  }

  @Test
  void missIsUndecidedWhileWhatItHasCanNotBeTaken() {
    writeThatReachesNoOther("k", "v");
    cluster.network.set(a, host, Weather.BAD_REQUEST);

    assertThatThrownBy(() -> find("k"))
        .isInstanceOf(UndecidedException.class)
        .hasMessageContaining("1 of the legacy members may hold more");
  }

  @Test
  void oneFailedPullKeepsNoQuestionWaiting() {
    writeThatReachesNoOther("k", "v");
    cluster.network.set(a, host, Weather.BAD_REQUEST);
    assertThatThrownBy(() -> find("k")).isInstanceOf(UndecidedException.class);

    cluster.network.set(a, host, Weather.FINE);

    assertThat(find("k")).contains("v");
  }

  @Test
  void nodeThatItDidNotAdmitForAWhileAsksAgainWithTheNextMiss() {
    writeThatReachesNoOther("k", "v");
    cluster.network.set(a, host, Weather.FORBID);
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> find("k")).isInstanceOf(UndecidedException.class);
    }

    cluster.network.set(a, host, Weather.FINE);

    assertThat(find("k")).contains("v");
  }

  @Test
  void majorityDecidesWhileItDoesNotAnswerAndItIsPulledFromOnceItDoes() {
    host.up = false;
    assertThat(find("k")).isEmpty();
    cluster.pass(Replica.PROBE_LIFE);
    deployed.delete(APP, "old");
    writeThatReachesNoOther("k", "v");
    host.up = true;

    assertThat(find("k")).as("though the number of its keys is the same").contains("v");
  }
}
