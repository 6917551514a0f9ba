package io.novakms.sync;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.TestCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.peer.PeerFaults;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.testing.DeployedNode;
import io.novakms.testing.Members;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** What two current nodes say to be absent beside a native one. */
class DeployedPeerMissesTest {
  private static final String TOO_LARGE = "too large for it";

  /** How long it takes for an answer. */
  private static final Duration ANSWER = Duration.ofMillis(10);

  private final TestCluster cluster = TestCluster.immediate(2);
  private final Replica a = cluster.get(0);
  private final DeployedNode deployed = new DeployedNode(Members.wallet(100), SECRET, cluster.time);
  private final ModelHost host =
      new ModelHost(deployed.wallet(), deployed::status, (from, body) -> answer(body));

  @BeforeEach
  void join() {
    cluster.join(host);
    deployed.put(APP, "old", "1");
    a.put("ours", "1");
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

    assertThat(a.find("k")).contains("v");
  }

  @Test
  void soItIsWhereItDeletedAnotherMeanwhile() {
    deployed.delete(APP, "old");
    writeThatReachesNoOther("k", "v");

    assertThat(a.find("k")).as("though the number of its keys is the same").contains("v");
  }

  @Test
  void soItIsWhileItLacksAsManyValuesOfThisNode() {
    a.put("on its way", "1");
    writeThatReachesNoOther("k", "v");

    assertThat(a.find("k")).contains("v");
  }

  @Test
  void soItIsWhereItRefusedAsManyValuesOfThisNode() {
    a.put(TOO_LARGE, "1");
    writeThatReachesNoOther("k", "v");
    assertThat(a.find("k")).contains("v");
    cluster.network.sent.clear();

    assertThat(a.find("never")).isEmpty();

    assertThat(snapshots()).as("nothing changed since").isZero();
  }

  @Test
  void soItIsWhereAsManyValuesHaveExpired() {
    a.put(APP, "short", "1", Duration.ofSeconds(1));
    cluster.pass(TICK.multipliedBy(4), Duration.ofMillis(100));
    a.put(APP, "short", "1", Duration.ofSeconds(1));
    assertThat(a.find("never")).isEmpty();
    cluster.time.advance(Duration.ofSeconds(2));
    writeThatReachesNoOther("k", "v");

    assertThat(a.find("k")).contains("v");
  }

  @Test
  void oldValueIsReplacedAtTheNextTickThatSeesMoreKeysThere() {
    cluster.time.advance(Duration.ofMillis(10));
    writeThatReachesNoOther("old", "2");
    writeThatReachesNoOther("k", "v");

    cluster.pass(TICK);

    assertThat(a.get("old")).isEqualTo("2");
    assertThat(cluster.get(1).get("k")).isEqualTo("v");
  }

  @Test
  void missesThatFollowEachOtherCostOneSnapshotWhereTheNumberOfKeysFits() {
    assertThat(a.find("never")).isEmpty();
    a.put("here", "1");
    assertThat(a.find("never")).isEmpty();
    assertThat(a.find("neither")).isEmpty();

    assertThat(snapshots()).isEqualTo(1);
  }

  /** Neither one failed pull, nor several that it did not admit, hold off the next. */
  @ParameterizedTest
  @CsvSource({"BAD_REQUEST, 1", "FORBID, 3"})
  void missIsUndecidedWhileWhatItHasCanNotBeTakenAndNoLonger(Weather weather, int misses) {
    writeThatReachesNoOther("k", "v");
    cluster.network.set(a, host, weather);
    for (int i = 0; i < misses; i++) {
      assertThatThrownBy(() -> a.find("k"))
          .isInstanceOf(UndecidedException.class)
          .hasMessageContaining("1 of the legacy members may hold values");
    }

    cluster.network.set(a, host, Weather.FINE);

    assertThat(a.find("k")).contains("v");
  }

  @Test
  void majorityDecidesWhileItDoesNotAnswerAndItIsPulledFromOnceItDoes() {
    host.up = false;
    assertThat(a.find("k")).isEmpty();
    cluster.pass(Replica.PROBE_TTL);
    deployed.delete(APP, "old");
    writeThatReachesNoOther("k", "v");
    host.up = true;

    assertThat(a.find("k")).as("though the number of its keys is the same").contains("v");
  }
}
