package io.novakms.bench;

import static io.novakms.store.TestStores.recordsOf;

import io.novakms.model.AppId;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;

/** Fills a store with a million records of some apps, and prints what its work costs then. */
public final class GrowthMain {
  private static final int RECORDS = 1_000_000;
  private static final int INDEXES = 1 << 20;

  private final int apps;
  private final Duration time;
  private final byte[] value = Samples.bytes(Samples.VALUE_BYTES, 8);
  private final String[] names = Samples.keys(RECORDS);
  private final int[] indexes = Samples.indexes(INDEXES, RECORDS);
  private final DataStore store =
      TestStores.inMemory(
          Samples.wallet(1),
          new StoreLimits(Long.MAX_VALUE, Long.MAX_VALUE, Duration.ofDays(1)),
          Clock.systemUTC(),
          new SecureRandom());
  private int next;

  private GrowthMain(int apps, Duration time) {
    this.apps = apps;
    this.time = time;
  }

  /**
   * Measures.
   *
   * @param args the number of apps, and how many seconds each measurement takes
   */
  public static void main(String[] args) {
    new GrowthMain(Integer.parseInt(args[0]), Duration.ofSeconds(Long.parseLong(args[1])))
        .measure();
  }

  private void measure() {
    for (int i = 0; i < RECORDS; i++) {
      TestStores.put(store, app(i), names[i], value, 0);
    }
    print("read", () -> recordsOf(store).get(app(index()), names[indexes[next]]).orElseThrow());
    print("overwrite", () -> TestStores.put(store, app(index()), names[indexes[next]], value, 0));
    print("list of an app's keys", () -> recordsOf(store).keys(app(0)));
    print("forget what is due", store::collect);
    print("totals, for metrics and status", store::totals);
  }

  private int index() {
    next = (next + 1) & (INDEXES - 1);
    return indexes[next];
  }

  private AppId app(int record) {
    return AppId.of(1 + record % apps);
  }

  private void print(String what, Runnable action) {
    double micros = ThreadCpu.micros(time, action);
    System.out.println(apps + " apps: " + what + "\t" + micros + "\tµs");
  }
}
