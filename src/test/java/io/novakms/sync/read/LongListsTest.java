package io.novakms.sync.read;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ReadRequest;
import io.novakms.message.RecordKey;
import io.novakms.store.DataRecord;
import io.novakms.store.Stamping;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.sync.claim.ClaimNode;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists of many ranges, at a node that has missed writes and deletions. */
class LongListsTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(10);

  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final List<ClaimNode> others = List.of(cluster.get(1), cluster.get(2));
  private final FreshReads reads = new FreshReads(a.readParts, a.writes, () -> true);
  private final NavigableSet<String> live = new TreeSet<>();
  private int keyLength = 200;

  @Test
  void equalListOfMoreKeysThanOneQuestionCoversTakesOneMessage() {
    keyLength = 8;
    fill(ReadRequest.OfList.MAX_LIMIT + 500);

    assertThat(roundTripsOfWholeList()).isEqualTo(1);
    assertThat(others.stream().mapToLong(one -> one.count(ReadRequest.TYPE)).sum()).isEqualTo(1);
  }

  /** The longest list has ranges that are too long to fetch, and are compared in parts first. */
  @ParameterizedTest
  @CsvSource({"10, 3", "3000, 3", "12000, 4"})
  void missedKeysCostTheSameRoundTripsWhereverTheyAre(int size, int roundTrips) {
    fill(size);
    for (int i = 0; i < 5; i++) {
      put(others, key(i * size / 5) + "-missed");
    }

    assertThat(roundTripsOfWholeList()).isEqualTo(roundTrips);
  }

  @Test
  void fullPageIsFetchedOnlyOnce() {
    fill(20);
    put(others, key(3) + "-missed");
    cluster.delay(ROUND_TRIP);
    long before = cluster.nowMs();

    assertThat(list(Optional.empty(), 10)).contains(key(3) + "-missed").hasSize(10);

    assertThat(cluster.nowMs() - before).isLessThan(4 * ROUND_TRIP.toMillis());
  }

  /** The shorter run needs a second fetch, and the longer one fits into no answer. */
  @ParameterizedTest
  @CsvSource({"100, 5", "600, 23"})
  void runOfMissedKeysInOneRangeIsListedCompletely(int missed, int maxRoundTrips) {
    fill(500);
    for (int i = 0; i < missed; i++) {
      put(others, key(250) + "-" + i);
    }

    assertThat(roundTripsOfWholeList()).isLessThanOrEqualTo(maxRoundTrips);
  }

  @Test
  void proposalsAtTheEdgesOfRangesAreDecidedBeforeTheyAreListed() {
    fill(200);
    for (int i = 35; i < 45; i++) {
      String key = key(i) + "-proposed";
      cluster.members.forEach(node -> node.accept(new RecordKey(APP, key), "v"));
      live.add(key);
    }

    assertThat(list(Optional.empty(), Integer.MAX_VALUE)).containsExactlyElementsOf(live);
    assertThat(a.stored(new RecordKey(APP, key(40) + "-proposed"))).contains("v");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void pageHasExactlyTheKeysOfTheMajority(int seed) {
    Random random = new Random(seed);
    keyLength = 1_000;
    fill(150);
    for (int i = 0; i < 150; i++) {
      switch (random.nextInt(6)) {
        case 0 -> put(others, key(i) + "-missed");
        case 1 -> put(List.of(a, others.get(random.nextInt(2))), key(i) + "-known");
        case 2 -> deleteAtOthers(key(i));
        default -> {}
      }
    }
    String after = key(random.nextInt(50));
    int limit = 1 + random.nextInt(250);

    assertThat(list(Optional.of(after), limit))
        .isEqualTo(live.tailSet(after, false).stream().limit(limit).toList());
  }

  private String key(int number) {
    return (100_000 + number) + "k".repeat(keyLength - 6);
  }

  private void fill(int size) {
    for (int i = 0; i < size; i++) {
      put(cluster.members, key(i));
    }
    cluster.deliver();
  }

  private void put(List<ClaimNode> holders, String key) {
    DataRecord record = cluster.record(new RecordKey(APP, key), "v");
    holders.forEach(node -> node.merge(record));
    live.add(key);
  }

  private void deleteAtOthers(String key) {
    others.getFirst().store.under(SECRET.hash()).delete(APP, key, Stamping.ANY);
    others
        .getLast()
        .merge(others.getFirst().store.under(SECRET.hash()).record(APP, key).orElseThrow());
    live.remove(key);
  }

  private long roundTripsOfWholeList() {
    cluster.delay(ROUND_TRIP);
    long before = cluster.nowMs();
    assertThat(list(Optional.empty(), Integer.MAX_VALUE)).isEqualTo(List.copyOf(live));
    return (cluster.nowMs() - before) / ROUND_TRIP.toMillis();
  }

  private List<String> list(Optional<String> after, int limit) {
    Reader reader = new Reader(SECRET, APP, false, true);
    return reads.list(reader, "", after, limit).keys();
  }
}
