package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks through the command, at real nodes, of which one runs the previous release. */
@Tag("long")
class LocksWithReleaseIT {
  private static final String KEY = "agent";

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();

  @Test
  void lockHoldsAtEveryNodeBeforeAndAfterTheLastUpgrade() {
    cluster.start(
        LocksWithReleaseIT.class,
        Map.of("KMS_GATE_LEASE_SECONDS", "60"),
        List.of(Release.present(), Release.present(), Release.previous()));
    OperatedNode last = cluster.nodes().get(2);
    byte[] key = derive(last);

    eventually(() -> key("disable", KEY, "--unused").ok());
    for (OperatedNode node : cluster.nodes()) {
      assertThatThrownBy(() -> derive(node)).hasMessageContaining("was disabled by");
    }

    replace(last, Release.present());
    assertThatThrownBy(() -> derive(last)).hasMessageContaining("was disabled by");
    eventually(() -> key("enable", KEY).ok());
    eventually(() -> assertThat(derive(last)).isEqualTo(key));
  }

  private Result key(String... arguments) {
    Stream<String> line =
        Stream.of(new String[] {"key"}, arguments, new String[] {"--app", "2"}).flatMap(Stream::of);
    return cluster.asOwner().run(line.toArray());
  }

  private byte[] derive(OperatedNode node) {
    return cluster.client(node).derive(KEY, "", 32);
  }

  private static void replace(OperatedNode node, Release release) {
    node.stop();
    node.install(release);
    node.start();
    await().atMost(Clusters.DEADLINE).until(node::isHealthy);
  }

  private static void eventually(ThrowingRunnable check) {
    await()
        .atMost(Clusters.DEADLINE)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .untilAsserted(check);
  }
}
