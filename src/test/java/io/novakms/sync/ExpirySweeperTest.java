package io.novakms.sync;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import java.security.SecureRandom;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExpirySweeperTest {
  private final ManualTime time = new ManualTime();
  private final DataStore store =
      TestStores.inMemory(
          Members.wallet(1), StoreLimits.of(Replica.LIMITS), time, new SecureRandom());
  private final TaskQueue tasks = new TaskQueue();
  private final ExpirySweeper sweeper = new ExpirySweeper(store, tasks);

  /** No other member has to hear of what is forgotten. */
  @BeforeEach
  void isSoleMember() {
    store.feed().acknowledged(Long.MAX_VALUE);
  }

  @Test
  void expiredRecordsAndOldTombstonesAreForgottenInTheBackground() {
    TestStores.put(store, APP, "short", new byte[3], 1000);
    TestStores.put(store, APP, "long", new byte[3], 0);
    TestStores.put(store, APP, "deleted", new byte[3], 0);
    TestStores.delete(store, APP, "deleted");
    time.advance(Duration.ofDays(2));

    sweeper.run();
    assertThat(Replica.changes(store)).hasSize(3);
    tasks.runAll();

    assertThat(Replica.changes(store)).hasSize(1);
    assertThat(recordsOf(store).keys(APP)).containsExactly("long");
  }

  @Test
  void noSecondRunIsStartedWhileOneIsUnderWay() {
    sweeper.run();
    sweeper.run();
    assertThat(tasks.size()).isOne();
    tasks.runAll();
    sweeper.run();

    assertThat(tasks.size()).isOne();
  }

  @Test
  void serverWithoutThreadsIsTriedAgainAtTheNextTick() {
    TestStores.put(store, APP, "short", new byte[3], 1000);
    time.advance(Duration.ofDays(2));
    tasks.refuses = true;

    sweeper.run();
    tasks.refuses = false;
    sweeper.run();
    tasks.runAll();

    assertThat(Replica.changes(store)).isEmpty();
  }
}
