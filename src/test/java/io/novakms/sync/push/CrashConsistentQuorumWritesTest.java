package io.novakms.sync.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.WriteConcern;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which incarnations count as holders of a write. */
class CrashConsistentQuorumWritesTest {
  private final TestCluster cluster = new TestCluster(3).acquainted();
  private final Replica writer = cluster.get(0);
  private final Replica peer = cluster.get(1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeIsNotConfirmedIfItsWritersIncarnationHasEnded(boolean hasEnded) {
    PendingWrite write = write(WriteConcern.MAJORITY);
    long named = writer.catchUp.incarnation() + (hasEnded ? 1 : 0);
    writer.catchUp.learn(
        new IncarnationView(
            peer.wallet, peer.catchUp.incarnation(), Incarnations.NONE.with(writer.wallet, named)));

    cluster.tasks.runAll();

    assertThat(cluster.replicas).extracting(replica -> replica.get("key")).containsOnly("value");
    assertThat(write.result().isDone()).isNotEqualTo(hasEnded);
  }

  @Test
  void legacyMemberCountsAlthoughItsWalletOnceHadAnIncarnation() {
    writer.catchUp.learn(peer.catchUp.own());
    peer.isLegacy = true;
    cluster.pass(Replica.INTERVAL);

    PendingWrite write = write(WriteConcern.ALL);
    cluster.tasks.runAll();

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(3));
  }

  @Test
  void acknowledgementsAfterTheTimeOutDoNotMakeTheRefusalContradictItself() {
    PendingWrite write = write(WriteConcern.MAJORITY);

    cluster.tasks.runAll();

    assertThat(writer.push.holders(write))
        .isEqualTo("the members did not confirm the write in time");
  }

  private PendingWrite write(WriteConcern concern) {
    PendingWrite write = writer.push.expect(Replica.APP, "key", concern, false);
    writer.push.stored(Map.of(write, writer.put("key", "value")));
    return write;
  }
}
