package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.peer.Peer;
import io.novakms.peer.PeerTransport;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;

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

  @ParameterizedTest
  @CsvSource({"-1, , false", "0, , true", "0, 999, true", "30, 0, false", "100, 0, true"})
  void requestHangsOnlyAfterTheLastLongTransferWithinABound(
      int overdueSeconds, Integer since, boolean hangs) {
    TestCluster cluster = new TestCluster(1);
    SyncContext context = cluster.get(0).context(TestParts.scheduler(Runnable::run));
    long begun = cluster.time.nanos();
    cluster.time.advance(context.requestTime().multipliedBy(2).plusSeconds(overdueSeconds));
    cluster.network.sinceLongTransfer = Optional.ofNullable(since).map(Duration::ofSeconds);

    assertThat(context.hangs(begun)).isEqualTo(hangs);
  }
}
