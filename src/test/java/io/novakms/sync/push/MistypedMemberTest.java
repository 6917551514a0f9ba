package io.novakms.sync.push;

import static io.novakms.sync.Replica.APP;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.WriteConcern;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose record in the registry has a typing mistake: they vote all the same. */
class MistypedMemberTest {
  /** Of a URL that can't be meant in one way only. */
  private static final String UNUSABLE = "https://node.example https://other.example";

  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(strings = {UNUSABLE, "htps://node.example", "https://node.example?x=1"})
  void writeIsNotAnsweredWhileTheOtherOfTwoMembersCannotBeReached(String url) {
    TestCluster cluster = lastOneAt(url, 2).acquainted();

    PendingWrite write = write(cluster.get(0), "k", "v");
    cluster.pass(Replica.INTERVAL.multipliedBy(2));

    assertThat(write.result()).isNotDone();
    assertThat(cluster.get(0).push.holders(write)).startsWith("1 of the 2");
  }

  @Test
  void writeIsAnsweredOnceTheRecordIsCorrected() {
    TestCluster cluster = lastOneAt(UNUSABLE, 2);
    cluster.tickAll();
    PendingWrite write = write(cluster.get(0), "k", "v");
    cluster.pass(Duration.ofSeconds(10));

    cluster.register(cluster.get(1), "https://node.example");
    cluster.pass(Duration.ofSeconds(10));

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(2));
  }

  @Test
  void ofThreeMembersTheOthersAreAMajority() {
    TestCluster cluster = lastOneAt(UNUSABLE, 3).acquainted();
    Replica mistyped = cluster.get(2);

    PendingWrite write = write(cluster.get(0), "k", "v");
    cluster.tasks.runAll();

    assertThat(write.result()).isCompletedWithValue(new WriteResult.Held(2));
    assertThat(mistyped.get("k")).isNull();
  }

  @Test
  void memberThatNoOtherReachesAsksForWhatItLacksAndIsHeard() {
    TestCluster cluster = lastOneAt(UNUSABLE, 3).acquainted();
    Replica mistyped = cluster.get(2);
    write(cluster.get(0), "k", "old");
    cluster.pass(Replica.INTERVAL.multipliedBy(2));
    assertThat(mistyped.get("k")).isEqualTo("old");

    write(cluster.get(0), "k", "new");
    PendingWrite own = write(mistyped, "own", "v");
    cluster.pass(Replica.INTERVAL.multipliedBy(2));

    assertThat(mistyped.get("k")).isEqualTo("new");
    assertThat(own.result()).isDone();
    assertThat(cluster.get(0).get("own")).isEqualTo("v");
  }

  private static TestCluster lastOneAt(String url, int size) {
    TestCluster cluster = new TestCluster(size);
    cluster.register(cluster.get(size - 1), url);
    return cluster;
  }

  private static PendingWrite write(Replica replica, String key, String value) {
    PendingWrite write = replica.push.expect(APP, key, WriteConcern.MAJORITY, false);
    replica.push.stored(Map.of(write, replica.put(key, value)));
    return write;
  }
}
