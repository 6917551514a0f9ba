package io.novakms.sync.claim;

import static io.novakms.sync.claim.ClaimCluster.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ClaimRequest;
import io.novakms.message.DeltaRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A plain write at a node whose clock is behind meets a member that holds a later record. */
class LaggingWriterTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode writer = cluster.get(0);
  private final ClaimNode member = cluster.get(1);

  LaggingWriterTest() {
    cluster.get(2).isReachable = false;
    member.merge(cluster.record(KEY, "former"));
    writer.clock.offset(Duration.ofSeconds(-1));
  }

  @Test
  void writeIsPushedAgainWithALaterTimeAndNeedsNoClaim() {
    writer.put("new");

    assertThat(member.stored(KEY)).contains("new");
    assertThat(member.count(ClaimRequest.CLAIM)).isZero();
  }

  @Test
  void writeThatMayHaveBeenShownIsDecidedByAClaim() {
    member.beforeNext(DeltaRequest.TYPE, () -> writer.prepare(KEY, cluster.nowMs()));

    writer.put("new");

    assertThat(member.count(ClaimRequest.CLAIM)).isPositive();
  }
}
