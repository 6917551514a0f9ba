package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.model.Scheduler;
import io.novakms.model.WriteConcern;
import io.novakms.store.DataRecord;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a replicated write waits for on this node's own disk. */
class WriteDurabilityTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final TestCluster cluster = new TestCluster(2);
  private final Replica self = cluster.get(0);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Scheduler scheduler = TestParts.scheduler(threads);
  private final QueuedExecutor disk = new QueuedExecutor(new Random(1));
  private final Journal journal = Fixtures.open(new SimulatedDisk(), disk, 1);
  private final DurableLog log = DurableLog.closed(scheduler, Optional::empty);
  private final ReplicatedWrites writes =
      new ReplicatedWrites(
          self.push,
          log,
          new KmsConfig.Writes(WriteConcern.MAJORITY, TIMEOUT, List.of()),
          self.graph.metrics().writes(),
          scheduler,
          cluster.time);

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  @Test
  void writeDoesNotWaitForTheSyncOfALaterOne() throws Exception {
    log.open(journal);
    cluster.tickAll();
    cluster.tickAll();
    cluster.get(1).onAnswer =
        () -> {
          disk.runAll();
          journal.append(Fixtures.APP, Fixtures.value("later", 1, "v"));
        };

    Future<Integer> write = threads.submit(this::write);
    assertThat(cluster.finish(write)).isEqualTo(2);
    assertThat(journal.durable()).isNotDone();
  }

  private int write() {
    return TestParts.write(
            writes, Fixtures.APP, "k", WriteConcern.MAJORITY, () -> Optional.of(stored()))
        .orElseThrow()
        .replicas();
  }

  private DataRecord stored() {
    DataRecord record = self.put(Fixtures.APP, "k", "v");
    log.append(Fixtures.APP, record);
    return record;
  }
}
