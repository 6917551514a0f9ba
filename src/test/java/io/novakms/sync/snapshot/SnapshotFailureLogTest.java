package io.novakms.sync.snapshot;

import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerTransport;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.TestCluster;
import io.novakms.testing.LogLines;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;

class SnapshotFailureLogTest {
  private static final KmsConfig.Sync SETTINGS = Replica.settings(10, 1 << 20);
  private static final Duration TIME = Duration.ofSeconds(30);

  @Test
  void unexpectedFailureIsLoggedWithItsPlaceButWithoutTheDataThatItQuotes()
      throws InterruptedException {
    RuntimeException fault =
        new IllegalStateException("hunter2", new NumberFormatException("hunter2"));
    fault.addSuppressed(new IllegalArgumentException("hunter2"));

    try (LogLines log = new LogLines("io.novakms.sync")) {
      assertThat(failingWith(fault).detail()).doesNotContain("hunter2");

      assertThat(Throwables.getStackTrace(log.failures().get(0)))
          .contains(
              "IllegalStateException", "NumberFormatException", fault.getStackTrace()[0].toString())
          .doesNotContain("hunter2");
    }
  }

  private static PullReport failingWith(RuntimeException fault) throws InterruptedException {
    TestCluster cluster = new TestCluster(2, SETTINGS);
    Replica node = cluster.get(0);
    Peer peer = cluster.peersOf(node).peers().iterator().next();
    PeerTransport failing =
        new ScriptedPeers(
            cluster.network.from(node.wallet)::status,
            (to, request, mac, time) -> CompletableFuture.failedFuture(fault));
    SyncContext context =
        new SyncContext(
            () -> node.wallet,
            failing,
            () -> SETTINGS,
            TIME,
            TestParts.scheduler(Runnable::run),
            () -> 0,
            node.catchUp);
    return new SnapshotOnDemand(context, node.graph.replication().intake).pull(SECRET, peer, TIME);
  }
}
