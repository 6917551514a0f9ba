package io.novakms.sync.repair;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Comparisons between a node that still has an old tombstone and one that has forgotten it. */
class ForgottenDeletionsTest {
  private final TestCluster cluster = new TestCluster(2);
  private final Replica holder = cluster.get(0);
  private final Replica peer = cluster.get(1);

  @Test
  void oldDeletionThatThePeerMergedCountsAsDeliveredAndIsForgotten() {
    cluster.settle();
    cluster.pass(Replica.INTERVAL.multipliedBy(2));
    long longAgo = holder.clock.millis() - 2 * Replica.LIMITS.tombstoneRetention().toMillis();
    DataRecord old = DataRecord.tombstone("k", VectorClock.of(Map.of(peer.wallet, 1L)), longAgo);
    holder.store.feed().acknowledged(ChangeFeed.UNKNOWN);
    recordsOf(holder.store).merge(Replica.APP, old, peer.wallet);
    peer.reopen();
    cluster.tick(peer);
    assertThat(peer.store.totals().tombstones()).isEqualTo(1);
    assertThat(holder.contents()).hasSize(1);

    holder.reopen();
    for (int i = 0; i < 3; i++) {
      cluster.tick(holder);
    }
    holder.store.feed().acknowledged(holder.store.feed().head());
    holder.store.collect();

    assertThat(holder.contents()).isEmpty();
  }
}
