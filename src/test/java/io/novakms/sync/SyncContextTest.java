package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerTransport;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SyncContextTest {
  @Test
  void requestThatCanNotBeSentFailsAsItsFuture() {
    TestCluster cluster = new TestCluster(2);
    Replica self = cluster.get(0);
    Peer peer = cluster.peersOf(self).peers().iterator().next();
    PeerTransport broken =
        ScriptedPeers.answering(
            (to, request, mac, time) -> {
              throw new IllegalStateException("closed");
            });
    SyncContext context =
        new SyncContext(
            () -> self.wallet,
            broken,
            () -> Replica.SETTINGS,
            Replica.REQUEST_TIME,
            TestParts.scheduler(Runnable::run),
            cluster.time,
            self.catchUp);

    assertThat(
            context.tryAsk(
                peer, JsonNodeFactory.instance.objectNode(), Replica.SECRET, Duration.ZERO))
        .isCompletedExceptionally();
  }
}
