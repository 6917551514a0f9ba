package io.novakms.store;

import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.NOW;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.SettableClock;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sorted index must list exactly the keys that the store can read. */
class KeyPagesTest {
  private static final long DAY_MS = 86_400_000;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void pageEqualsTheFullListThroughWritesMergesExpiryAndClockSteps(long seed) {
    Random random = new Random(seed);
    SettableClock clock = new SettableClock(NOW);
    DataStore store = Samples.store(Samples.ROOMY, clock);
    for (int step = 0; step < 3_000; step++) {
      String key = "k" + random.nextInt(40);
      long ttlMs = random.nextBoolean() ? 0 : 1 + random.nextInt(2_000);
      switch (random.nextInt(7)) {
        case 0, 1 -> TestStores.put(store, APP, key, new byte[1], ttlMs);
        case 2 -> TestStores.delete(store, APP, key);
        case 3 -> {
          long writtenMs = clock.millis() - (random.nextBoolean() ? 0 : 2 * DAY_MS);
          VectorClock version = Samples.clockOf(3, node -> 1 + random.nextInt(1_000));
          recordsOf(store)
              .merge(
                  APP,
                  new DataRecord(key, new byte[1], version, writtenMs, ttlMs),
                  Samples.wallet(2));
        }
        case 4 -> store.collect();
        default -> clock.set(clock.millis() + random.nextInt(2_500) - 1_000);
      }

      List<String> page = store.stored.keys(APP, "", Optional.empty(), 100);

      assertThat(page).as("step " + step).isEqualTo(recordsOf(store).keys(APP));
      assertThat(store.totals().values()).isGreaterThanOrEqualTo(page.size());
    }
  }
}
