package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.auth.BusyException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;

class VirtualThreadsTest {
  @Test
  void startsNoThreadWhileTooManyHaveHadNoCpu() {
    List<Runnable> withoutCpu = new ArrayList<>();
    VirtualThreads threads =
        new VirtualThreads(
            task -> {
              withoutCpu.add(task);
              return Thread.ofVirtual().unstarted(() -> {});
            },
            Duration.ZERO);
    for (int i = 0; i < VirtualThreads.MAX_STARTING; i++) {
      threads.start(() -> {});
    }

    assertThatThrownBy(() -> threads.start(() -> {})).isInstanceOf(BusyException.class);

    withoutCpu.getFirst().run();
    threads.start(() -> {});
    assertThat(withoutCpu).hasSize(VirtualThreads.MAX_STARTING + 1);
  }

  @Test
  void taskHasTheClassLoaderOfTheServersThread() {
    ClassLoader application = new ClassLoader() {};
    CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
    Runnable task = () -> seen.complete(Thread.currentThread().getContextClassLoader());
    Thread server = Thread.ofPlatform().unstarted(() -> new VirtualThreads().start(task));
    server.setContextClassLoader(application);

    server.start();

    assertThat(seen).succeedsWithin(Duration.ofMinutes(1)).isSameAs(application);
  }

  @Test
  void threadIsListedUntilItsTaskEnds() throws InterruptedException {
    VirtualThreads threads = new VirtualThreads();
    CompletableFuture<List<Thread>> listed = new CompletableFuture<>();

    threads.start(() -> listed.complete(threads.running()));

    assertThat(listed.join()).hasSize(1);
    listed.join().getFirst().join(Duration.ofMinutes(1));
    assertThat(threads.running()).isEmpty();
  }

  @Test
  void processWithFewCoresGetsEightCarriers() {
    VirtualThreads.ensureCarriers();

    assertThat(
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                .getParallelism())
        .isGreaterThanOrEqualTo(8);
  }
}
