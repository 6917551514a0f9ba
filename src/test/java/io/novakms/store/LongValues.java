package io.novakms.store;

import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.NOW;

import io.novakms.testing.SettableClock;
import java.time.Duration;

/** Fills a store to its limit with values that are a little longer than half a region of G1. */
final class LongValues {
  private static final int LENGTH = 530_000;

  private LongValues() {}

  /** Prints how many values a store of {@code arguments[0]} bytes took. */
  public static void main(String[] arguments) {
    long most = Long.parseLong(arguments[0]);
    DataStore store =
        Samples.store(TestStores.limits(most, most, Duration.ofDays(1)), new SettableClock(NOW));
    int count = 0;
    try {
      while (true) {
        TestStores.put(store, APP, "k" + count, new byte[LENGTH], 0);
        count++;
      }
    } catch (StoreFullException full) {
      System.out.print(count);
    }
  }
}
