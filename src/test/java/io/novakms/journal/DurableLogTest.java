package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.testing.SettableClock;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The log of a node that keeps no journal. */
class DurableLogTest {
  private final DurableLog log = DurableLog.none(new DiskScheduler());

  @Test
  void incarnationNeedsNoJournal() {
    assertThat(log.append(new IncarnationMark(1, true, Map.of(), 1))).isCompleted();
  }

  @Test
  void storeForgetsExpiredValuesWithoutAJournal() {
    SettableClock clock = new SettableClock(Fixtures.NOW_MS);
    StoreLimits limits = TestStores.limits(1 << 20, 1 << 20, Duration.ofDays(1));
    DataStore store =
        new DataStore(() -> Fixtures.WALLET, limits, clock, clock, new Random(1), log);
    store.switchTo(Fixtures.SECRET.hash());
    TestStores.put(store, Fixtures.APP, "session", new byte[1], 1);
    store.feed().acknowledged(Long.MAX_VALUE);
    store.feed().compared(Long.MAX_VALUE);
    clock.advance(Duration.ofDays(2).toMillis());

    store.collect();

    assertThat(store.totals().records()).isZero();
  }
}
