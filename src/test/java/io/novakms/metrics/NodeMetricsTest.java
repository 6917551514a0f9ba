package io.novakms.metrics;

import static org.awaitility.Awaitility.await;

import io.novakms.store.DataStore;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.lang.ref.WeakReference;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the JVM keeps of a node for the sake of its metrics. */
class NodeMetricsTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  @Test
  void nodeThatSharesItsJvmIsNotKept() {
    awaitForgotten(new WeakReference<>(newNode().store));
  }

  @Test
  void nodeThatWatchesItsJvmIsNotKeptOnceItIsClosed() {
    awaitForgotten(watchingAndClosed());
  }

  private static WeakReference<DataStore> watchingAndClosed() {
    TestNode node = newNode();
    node.metrics.watchJvm();
    node.metrics.close();
    return new WeakReference<>(node.store);
  }

  private static TestNode newNode() {
    return new TestNode(
        TestSettings.with(Map.of()), Clock.systemUTC(), System::nanoTime, Runnable::run);
  }

  private static void awaitForgotten(WeakReference<DataStore> store) {
    await()
        .atMost(SOON)
        .until(
            () -> {
              System.gc();
              return store.get() == null;
            });
  }
}
