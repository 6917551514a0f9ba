package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** On Java 21, a virtual thread that waits while it holds a monitor blocks its carrier thread. */
class MonitorsTest {
  private final long caller = Thread.currentThread().getId();
  private final List<List<MonitorInfo>> held = new CopyOnWriteArrayList<>();

  @Test
  void cachedSecretHoldsNoMonitorDuringARead() {
    FakeKms kms = new FakeKms("seed").setSecret("db", "old");

    new CachedSecret(
            () -> {
              recordMonitors();
              return kms.secret("db");
            })
        .text();

    assertThat(held).containsExactly(List.of());
  }

  @Test
  void configSourceHoldsNoMonitorWhileItReadsSettings() {
    ClientSettings settings =
        new ClientSettings(
            name -> {
              recordMonitors();
              return null;
            });

    new ConfiguredCluster(settings).get();

    assertThat(held).containsExactly(List.of());
  }

  private void recordMonitors() {
    long[] threads = {caller};
    held.add(
        List.of(
            ManagementFactory.getThreadMXBean()
                .getThreadInfo(threads, true, false)[0]
                .getLockedMonitors()));
  }
}
