package io.novakms.store;

import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.B;
import static io.novakms.store.Samples.NOW;
import static io.novakms.store.Samples.clock;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException;
import io.novakms.testing.SettableClock;
import java.time.Duration;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.Size;

/** What a namespace counts is what a recount finds. */
class AccountingPropertiesTest {
  private static final long MAX = 60 + 3 * RecordCost.BASE_BYTES;

  /** A call with arguments that fit any call. */
  record Call(String name, String key, int length, long number) {}

  @Property
  void countsEqualARecount(@ForAll @Size(max = 80) List<@From("calls") Call> calls) {
    SettableClock time = new SettableClock(NOW);
    Duration brief = Duration.ofMillis(30);
    DataStore store = Samples.store(TestStores.limits(MAX, Long.MAX_VALUE, brief), time);
    for (Call call : calls) {
      play(call, store, time);
      StoreStats recount = recount(store, time.millis());
      assertThat(StoreStats.of(store, APP)).isEqualTo(recount);
      assertThat(store.totals().namespaces()).isEqualTo(recount.namespaces());
      assertThat(store.totals().tombstones()).isEqualTo(recount.tombstones());
      assertThat(store.totals().bytes()).isEqualTo(recount.bytes());
      AppStorage storage = store.stored.storage(APP);
      assertThat(storage.values()).isEqualTo(recount.keys());
      assertThat(storage.liveBytes())
          .isEqualTo(
              recordsOf(store).keys(APP).stream()
                  .mapToLong(key -> recordsOf(store).get(APP, key).orElseThrow().chargedBytes())
                  .sum());
      assertThat(store.totals().historyBytes())
          .isEqualTo(Math.min(storage.historyBytes(), Math.max(0, storage.bytes() - MAX)));
    }
  }

  private static void play(Call call, DataStore store, SettableClock time) {
    switch (call.name) {
      case "put" -> put(call, store);
      case "delete" -> TestStores.delete(store, APP, call.key);
      case "pass" -> time.advance(call.number);
      case "collect" -> store.collect();
      case "acknowledge" -> store.feed().acknowledged(store.feed().head());
      default -> {
        byte[] value = call.length % 4 == 0 ? null : new byte[call.length];
        long at = NOW + call.number;
        long ttl = call.length % 3 == 0 ? 1 + call.length : 0;
        recordsOf(store)
            .merge(APP, new DataRecord(call.key, value, clock(B, call.number), at, ttl), B);
      }
    }
  }

  private static void put(Call call, DataStore store) {
    StoreStats before = StoreStats.of(store, APP);
    long counted = store.stored.storage(APP).bytes();
    List<Change> changes = Samples.changes(store);
    try {
      TestStores.put(
          store, APP, call.key, new byte[call.length], call.number % 3 == 0 ? call.number : 0);
      // Above the quota a value can be replaced by one that is a little longer.
      long most = counted > MAX ? counted + RecordCost.BASE_BYTES : MAX;
      assertThat(store.stored.storage(APP).bytes()).isLessThanOrEqualTo(most);
    } catch (KmsException e) {
      assertThat(e.kind()).isEqualTo(KmsException.Kind.STORAGE_FULL);
      assertThat(StoreStats.of(store, APP).keys()).isEqualTo(before.keys());
      assertThat(changes).containsAll(Samples.changes(store));
    }
  }

  private static StoreStats recount(DataStore store, long nowMs) {
    long keys = 0;
    long tombstones = 0;
    long bytes = 0;
    RecordsUnderSecret all = store.under(null);
    all.beginReplay();
    // What was not replayed since is all that is held; the feed lacks what was over on arrival.
    List<Change> changes = all.notReplayed();
    for (Change change : changes) {
      DataRecord record = change.record();
      keys += record.isLive(nowMs) ? 1 : 0;
      tombstones += record.isTombstone() ? 1 : 0;
      bytes += RecordCost.BASE_BYTES;
      bytes += Samples.bytes(record.key()).length;
      bytes += record.isTombstone() ? 0 : record.ciphertext().length;
    }
    return new StoreStats(changes.isEmpty() ? 0 : 1, keys, tombstones, bytes);
  }

  @Provide
  Arbitrary<Call> calls() {
    return Combinators.combine(
            Arbitraries.of(
                "put", "put", "delete", "merge", "merge", "pass", "collect", "acknowledge"),
            Arbitraries.of("a", "é", "✓✓", "\ud83d\udd11", "long key"),
            Arbitraries.integers().between(0, 30),
            Arbitraries.longs().between(0, 40))
        .as(Call::new);
  }
}
