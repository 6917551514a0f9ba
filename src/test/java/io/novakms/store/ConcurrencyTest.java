package io.novakms.store;

import static io.novakms.store.Samples.A;
import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.B;
import static io.novakms.store.Samples.bytes;
import static io.novakms.store.Samples.clock;
import static io.novakms.store.Samples.records;
import static io.novakms.store.Samples.value;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.store.VectorClock.Order;
import io.novakms.testing.SettableClock;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConcurrencyTest {
  private static final int WRITERS = 8;
  private static final int WRITES = 3000;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() throws InterruptedException {
    threads.shutdownNow();
    assertThat(threads.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void everyAnsweredWriteToOneKeyIsInItsCausalHistory() throws Exception {
    DataStore store = Samples.soleStore(Clock.systemUTC());
    List<List<DataRecord>> answered = atOnce(WRITERS, writer -> () -> writeAndMerge(store, writer));

    DataRecord last = Samples.contents(store).get(APP + "/k");
    List<DataRecord> all = answered.stream().flatMap(List::stream).toList();
    assertThat(all)
        .allSatisfy(
            record -> {
              assertThat(record.version().compareWith(last.version()))
                  .isIn(Order.BEFORE, Order.EQUAL);
              assertThat(record.updatedAtMs()).isLessThanOrEqualTo(last.updatedAtMs());
            });
    List<DataRecord> mine = all.stream().filter(r -> r.version().counter(A) > 0).toList();
    assertThat(mine.stream().map(r -> r.version().counter(A))).doesNotHaveDuplicates();
    assertThat(mine.stream().map(DataRecord::updatedAtMs)).doesNotHaveDuplicates();
  }

  private static List<DataRecord> writeAndMerge(DataStore store, int writer) {
    List<DataRecord> answered = new ArrayList<>();
    for (int i = 1; i <= WRITES; i++) {
      if (writer == 0) {
        DataRecord legacy = value("k", "b" + i, clock(B, i), System.currentTimeMillis());
        recordsOf(store).merge(APP, legacy, B);
        answered.add(legacy);
      } else if (i % 5 == 0) {
        TestStores.delete(store, APP, "k").ifPresent(answered::add);
      } else {
        answered.add(TestStores.put(store, APP, "k", bytes(writer + "/" + i), i % 3));
      }
    }
    return answered;
  }

  @Test
  void feedMissesNoChangeUnderConcurrentWriters() throws Exception {
    DataStore store = Samples.soleStore(Clock.systemUTC());
    CountDownLatch writing = new CountDownLatch(WRITERS);
    Future<Map<String, DataRecord>> reader = threads.submit(() -> follow(store.feed(), writing));
    atOnce(
        WRITERS,
        writer ->
            () -> {
              for (int i = 0; i < WRITES; i++) {
                writeSomething(store, i);
              }
              writing.countDown();
              return null;
            });

    assertThat(reader.get()).isEqualTo(Samples.contents(store)).isNotEmpty();
  }

  private static void writeSomething(DataStore store, int i) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    AppId app = AppId.of(1 + random.nextInt(4));
    String key = "k" + random.nextInt(50);
    switch (random.nextInt(4)) {
      case 0 -> TestStores.delete(store, app, key);
      case 1 -> {
        // Content of its own: a record of which only the clock is new keeps its place in the feed.
        String content = "b" + random.nextLong();
        recordsOf(store)
            .merge(app, value(key, content, clock(B, i + 1), System.currentTimeMillis()), B);
      }
      default -> TestStores.put(store, app, key, bytes("v" + i), 0);
    }
  }

  /** What a peer knows that reads the feed in small batches while others write. */
  private static Map<String, DataRecord> follow(ChangeFeed feed, CountDownLatch writing) {
    Map<String, DataRecord> known = new HashMap<>();
    long position = ChangeFeed.START;
    boolean done;
    do {
      done = writing.getCount() == 0;
      ChangeBatch batch;
      do {
        batch = feed.after(position, records(7));
        batch.changes().forEach(c -> known.put(c.app() + "/" + c.record().key(), c.record()));
        assertThat(batch.position()).isGreaterThanOrEqualTo(position);
        position = batch.position();
      } while (batch.more());
    } while (!done);
    return known;
  }

  @Test
  void quotaIsNotExceededByConcurrentWriters() throws Exception {
    DataStore store =
        Samples.store(Samples.limits(50 * (100 + RecordCost.BASE_BYTES)), Clock.systemUTC());
    List<Integer> stored =
        atOnce(
            WRITERS,
            writer -> () -> (int) IntStream.range(0, WRITES).filter(i -> fits(store, i)).count());

    assertThat(StoreStats.of(store, APP).bytes()).isEqualTo(50 * (100 + RecordCost.BASE_BYTES));
    assertThat(recordsOf(store).keys(APP)).hasSize(50);
    assertThat(stored.stream().mapToInt(i -> i).sum()).isGreaterThanOrEqualTo(50);
  }

  private static boolean fits(DataStore store, int i) {
    try {
      TestStores.put(store, APP, String.format("%010d", i), new byte[90], 0);
      return true;
    } catch (KmsException e) {
      return false;
    }
  }

  @Test
  void readersAlwaysSeeAValueThatIsOnlyReplaced() throws Exception {
    DataStore store = Samples.soleStore(Clock.systemUTC());
    TestStores.put(store, APP, "k", bytes("v"), 0);
    List<Long> misses =
        atOnce(
            2,
            thread ->
                () ->
                    IntStream.range(0, 20_000)
                        .filter(
                            i ->
                                thread == 0
                                    ? TestStores.put(store, APP, "k", bytes("v" + i), 0) == null
                                    : recordsOf(store).get(APP, "k").isEmpty()
                                        || !recordsOf(store).keys(APP).equals(List.of("k")))
                        .count());
    assertThat(misses).containsOnly(0L);
  }

  @Test
  void collectionAndWritersGetAlong() throws Exception {
    SettableClock time = new SettableClock(Samples.NOW);
    DataStore store = Samples.soleStore(time);
    atOnce(
        WRITERS,
        writer ->
            () -> {
              for (int i = 0; i < WRITES; i++) {
                if (writer == 0) {
                  time.advance(Samples.DAY_MS);
                  store.collect();
                } else {
                  TestStores.put(store, APP, "k" + i % 40, bytes("v"), 1);
                  TestStores.delete(store, APP, "k" + i % 40);
                }
              }
              return null;
            });

    long recount = Samples.changes(store).stream().mapToInt(c -> c.record().chargedBytes()).sum();
    assertThat(StoreStats.of(store, APP).bytes()).isEqualTo(recount);
    time.advance(2 * Samples.DAY_MS);
    store.collect();
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
    assertThat(Samples.changes(store)).isEmpty();
  }

  /** The results of {@code count} threads that start together. */
  private <T> List<T> atOnce(int count, IntFunction<Callable<T>> work) throws Exception {
    CountDownLatch ready = new CountDownLatch(count);
    List<Future<T>> running = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Callable<T> task = work.apply(i);
      running.add(
          threads.submit(
              () -> {
                ready.countDown();
                ready.await();
                return task.call();
              }));
    }
    List<T> results = new ArrayList<>();
    for (Future<T> future : running) {
      results.add(future.get());
    }
    return results;
  }
}
