package io.novakms.sync.push;

import static io.novakms.schedules.Together.require;
import static io.novakms.sync.Replica.APP;

import io.novakms.config.KmsConfig;
import io.novakms.journal.DurableLog;
import io.novakms.model.KmsException;
import io.novakms.model.Scheduler;
import io.novakms.model.WriteConcern;
import io.novakms.peer.PeerSet;
import io.novakms.schedules.Schedules;
import io.novakms.schedules.Together;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Writes that wait for members, the answers of these, a tick and the end of the node. */
public final class PushSchedules implements Schedules {
  @Override
  public Map<String, Scene> scenes() {
    return Map.of(
        "everyWaitingWriteIsAnsweredByTheMembersThatHoldIt", this::writes,
        "endedWritesWaitNoLonger", this::ends);
  }

  private void writes() throws Exception {
    Fixture f = new Fixture();
    Together.run(() -> f.write("k"), () -> f.write("k"), f::push);
    String held = f.cluster.get(1).get("k");
    require("1".equals(held), "the other member holds " + held);
    require(f.writes.waiting() == 0, "a write is counted as waiting");
  }

  private void ends() throws Exception {
    Fixture f = new Fixture();
    Together.run(
        () -> {
          try {
            f.write("k");
          } catch (KmsException e) {
            require(e.code().equals(ReplicatedWrites.NOT_REPLICATED), "refused by " + e.code());
          }
        },
        f.push::endWrites,
        f::push);
    require(f.writes.waiting() == 0, "a write is counted as waiting");
  }

  /** A thread for each task; no alarm ever goes off, so that nothing is saved by a retry. */
  private static final class Threads implements Scheduler {
    @Override
    public void execute(Runnable task) {
      new Thread(task).start();
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration time)
        throws InterruptedException, ExecutionException {
      return future.get();
    }

    @Override
    public Task after(Duration delay, Runnable task) {
      return () -> {};
    }

    @Override
    public Task start(Runnable task) {
      execute(task);
      return () -> {};
    }
  }

  /** Two members, of which the first writes, and knows the other. */
  private static final class Fixture {
    final Threads threads = new Threads();
    final TestCluster cluster = TestCluster.immediate(2);
    final Replica self = cluster.get(0);
    final DeltaPush push =
        new DeltaPush(
            self.context(threads),
            self.store.feed(),
            self.graph.health(),
            cluster.time,
            new Random(1),
            Optional.empty());
    final ReplicatedWrites writes =
        new ReplicatedWrites(
            push,
            DurableLog.none(threads),
            new KmsConfig.Writes(WriteConcern.MAJORITY, Duration.ofSeconds(60), List.of()),
            self.graph.metrics().writes(),
            threads,
            cluster.time);
    private final PeerSet peers = cluster.peersOf(self);

    Fixture() {
      // Probes the other, and then knows it: without an alarm nothing looks again.
      push();
      push();
    }

    void push() {
      push.push(self.secret, peers);
    }

    void write(String key) {
      int replicas =
          TestParts.write(
                  writes, APP, key, WriteConcern.MAJORITY, () -> Optional.of(self.put(key, "1")))
              .orElseThrow()
              .replicas();
      require(replicas == 2, replicas + " members hold it");
    }
  }
}
