package io.novakms.sync.read;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.RecordKey;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.sync.claim.ClaimNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Every wait of a fresh list has a bound. */
class FreshReadsDeadlineTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final FreshReads reads = new FreshReads(a.readParts, a.writes, () -> true);
  private final Reader reader = new Reader(SECRET, APP, false, true);

  @Test
  void listFailsAtOnceIfAMajorityIsUnreachable() {
    cluster.get(1).isReachable = false;
    cluster.get(2).isReachable = false;

    assertThat(timeUntilUndecided()).isZero();
  }

  @Test
  void listWaitsForSilentMembersForOneTimeOut() {
    cluster.delay(Duration.ofMinutes(1));

    assertThat(timeUntilUndecided()).isEqualTo(TIMEOUT);
  }

  @Test
  void listOfManyDifferingKeysEndsAfterAboutThreeTimeOuts() {
    cluster.get(2).isReachable = false;
    for (int i = 0; i < 1_000; i++) {
      a.merge(cluster.record(new RecordKey(APP, "key-" + i), "v"));
    }
    cluster.delay(Duration.ofMillis(300));

    assertThat(timeUntilUndecided()).isBetween(TIMEOUT.multipliedBy(3), TIMEOUT.multipliedBy(4));
  }

  @Test
  void readFailsAfterOneTimeOutButWaitsForAWriteForThree() {
    cluster.delay(Duration.ofMinutes(1));
    assertThat(timeUntilUndecided(this::read)).isEqualTo(TIMEOUT);

    a.merge(cluster.record(KEY, "pending"));
    a.writes.beginWrite(APP, KEY.key());
    assertThat(timeUntilUndecided(this::read)).isEqualTo(TIMEOUT.multipliedBy(3));
  }

  @Test
  void batchThatNeedsManyClaimsDecidesSomeAndEndsAfterAboutThreeTimeOuts() {
    List<String> keys = IntStream.range(0, 30).mapToObj(i -> "key-" + i).toList();
    cluster.get(2).isReachable = false;
    keys.forEach(key -> a.accept(new RecordKey(APP, key), "abandoned"));
    cluster.loop.pass(TIMEOUT.multipliedBy(5));
    cluster.delay(Duration.ofMillis(100));
    long before = cluster.nowMs();

    var results = reads.readAll(reader, keys);

    assertThat(results.getFirst().get().live()).isPresent();
    assertThatThrownBy(results.getLast()::get).hasMessageContaining("did not agree on it in time");
    assertThat(Duration.ofMillis(cluster.nowMs() - before)).isLessThan(TIMEOUT.multipliedBy(4));
  }

  private void read() {
    reads.readAll(reader, List.of(KEY.key())).get(0).get();
  }

  private Duration timeUntilUndecided() {
    return timeUntilUndecided(() -> reads.list(reader, "", Optional.empty(), 1_000));
  }

  private Duration timeUntilUndecided(Runnable request) {
    long before = cluster.nowMs();
    assertUndecided(request::run);
    return Duration.ofMillis(cluster.nowMs() - before);
  }
}
