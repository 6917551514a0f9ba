package io.novakms.sync.lookup;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.TestCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.metrics.ScrapeFormat;
import io.novakms.store.DataRecord;
import io.novakms.store.TestStores;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.sync.lookup.LookupListener.Result;
import io.novakms.testing.Exposition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads of what is not here, in clusters in memory. */
class AbsentReadsTest {
  private final TestCluster cluster = TestCluster.immediate(3);
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);

  @BeforeEach
  void membersCompareWithEachOther() {
    cluster.pass(TICK.multipliedBy(4));
    cluster.replicas.forEach(this::assertCaughtUp);
  }

  @Test
  void aMajorityThatHasCaughtUpSaysThatThereIsNoValue() {
    assertThat(find(a, "never")).isEmpty();
    assertOneLookupEnded(Result.ABSENT);

    c.up = false;
    assertThat(find(a, "never")).isEmpty();
  }

  @Test
  void aValueThatAnotherMemberHoldsIsMergedAndAnswered() {
    DataRecord written = writtenWhileAIsCutOff("v");
    assertThat(a.get("k")).isNull();

    assertThat(find(a, "k")).contains(written);
    assertThat(a.get("k")).isEqualTo("v");
    assertOneLookupEnded(Result.FOUND);
  }

  @Test
  void aTombstoneHereDoesNotHideALaterValueElsewhere() {
    a.put("k", "old");
    cluster.settle();
    TestStores.delete(a.store, APP, "k");
    cluster.settle();
    assertThat(find(a, "k")).isEmpty();
    writtenWhileAIsCutOff("new");
    assertThat(a.get("k")).isNull();

    assertThat(find(a, "k")).isPresent();
    assertThat(a.get("k")).isEqualTo("new");
  }

  @Test
  void anOlderValueElsewhereLosesAgainstTheTombstoneHere() {
    a.put("k", "old");
    cluster.settle();
    TestStores.delete(a.store, APP, "k");

    assertThat(find(a, "k")).isEmpty();
  }

  @Test
  void aMemberWithARecordThatCanNotBeReadIsNotCaughtUp() {
    TestStores.put(b.store, APP, "k", new byte[40], 0);
    c.up = false;

    assertUndecided(a, "k");
  }

  @Test
  void twoThatAreDownLeaveItUndecided() {
    b.up = false;
    c.up = false;

    assertUndecided(a, "never")
        .hasMessageContaining("1 of 3 members confirm that there is none, but 2 are needed");
    assertOneLookupEnded(Result.UNDECIDED);

    c.up = true;
    cluster.time.advance(PeerLookups.RETRY);
    // The first question after the pause finds out that the member answers again.
    assertUndecided(a, "never");
    assertThat(find(a, "never")).isEmpty();
  }

  @Test
  void aMemberThatDoesNotAnswerHoldsUpOneQuestionOnly() {
    cluster.network.setFrom(Weather.HANG, a);

    assertUndecided(a, "never");
    assertThat(a.graph.absent().waiting()).isZero();
  }

  @Test
  void aRestartedMemberFindsWhatTheOthersHoldAndCatchesUpByComparing() {
    b.put("k", "v");
    cluster.settle();
    restart(a);

    assertThat(find(a, "k")).isPresent();
    assertThat(find(a, "never")).as("both others have caught up").isEmpty();
    assertThat(a.catchUp.status().isCaughtUp()).isFalse();
    cluster.pass(TICK.multipliedBy(2));
    assertCaughtUp(a);
  }

  /** The bug that costs a wallet: one restarts while another is down. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void ofThreeOneRestartsWhileAnotherIsDown(int down) {
    List<Replica> others = new ArrayList<>(cluster.replicas);
    Replica away = others.remove(down);
    Replica restarting = others.get(0);
    Replica third = others.get(1);
    List<String> keys = IntStream.range(0, 20).mapToObj(i -> "key-" + i).toList();
    keys.forEach(key -> away.put(key, "v"));
    cluster.settle();
    away.up = false;
    restart(restarting);
    cluster.pass(TICK.multipliedBy(3));

    for (Replica open : others) {
      keys.forEach(key -> assertThat(held(open, key)).as(key).isPresent());
      assertUndecided(open, "never");
    }
    assertThat(restarting.catchUp.status().waitingFor()).containsExactly(away.wallet);
    assertCaughtUp(third);

    // It comes back with nothing, as a process does.
    away.up = true;
    restart(away);
    cluster.pass(Replica.PROBE_TTL.plus(TICK.multipliedBy(3)));
    cluster.replicas.forEach(this::assertCaughtUp);
    for (Replica open : cluster.replicas) {
      keys.forEach(key -> assertThat(held(open, key)).as(key).isPresent());
      assertThat(find(open, "never")).isEmpty();
    }
  }

  @Test
  void twoThatRestartAtOnceCatchUpTogether() {
    b.put("k", "v");
    cluster.settle();
    restart(a);
    restart(c);
    assertUndecided(a, "never");
    assertThat(find(a, "k")).isPresent();

    cluster.pass(TICK.multipliedBy(4));
    cluster.replicas.forEach(this::assertCaughtUp);
    assertThat(find(c, "never")).isEmpty();
    assertThat(held(c, "k")).isPresent();
  }

  @Test
  void anOperatorsWordEndsTheWaiting() {
    c.up = false;
    restart(a);
    cluster.pass(TICK.multipliedBy(3));
    assertUndecided(a, "never");

    a.catchUp.lost(List.of(c.wallet));
    assertCaughtUp(a);
    assertThat(find(a, "never")).isEmpty();
  }

  @Test
  void aSoleMemberAnswersAlone() {
    TestCluster sole = TestCluster.immediate(1);
    sole.pass(TICK);

    assertThat(find(sole.get(0), "never")).isEmpty();
  }

  @Test
  void nothingIsKnownBeforeTheMembersAre() {
    a.restart();
    cluster.peersOf(a);

    assertUndecided(a, "never").hasMessageContaining("the members are not known yet");
  }

  @Test
  void aMemberThatCanNotBeAskedIsLeftOut() {
    TestCluster mixed = TestCluster.immediate(3);
    mixed.get(2).isLegacy = true;
    mixed.pass(TICK.multipliedBy(4));

    assertThat(mixed.get(0).catchUp.members().orElseThrow().legacy())
        .containsExactly(mixed.get(2).wallet);
    assertThat(find(mixed.get(0), "never")).isEmpty();
    mixed.get(1).up = false;
    assertUndecided(mixed.get(0), "never");
  }

  private void restart(Replica replica) {
    replica.restart();
    replica.know(cluster.peersOf(replica));
  }

  private Optional<DataRecord> find(Replica at, String key) {
    return at.graph.absent().findAll(Replica.SECRET, APP, List.of(key)).get(0).get();
  }

  private AbstractThrowableAssert<?, ?> assertUndecided(Replica at, String key) {
    return assertThatThrownBy(() -> find(at, key)).isInstanceOf(UndecidedException.class);
  }

  /** As a read does it. */
  private Optional<DataRecord> held(Replica at, String key) {
    return recordsOf(at.store).get(APP, key).or(() -> find(at, key));
  }

  private void assertOneLookupEnded(Result result) {
    byte[] scraped = a.graph.metrics().scrape(ScrapeFormat.TEXT);
    Exposition metrics = Exposition.text(new String(scraped, StandardCharsets.UTF_8));
    String lookups = "nova_kms_lookup_duration_seconds_count";
    assertThat(metrics.sum(lookups)).isOne();
    assertThat(metrics.value(lookups, "result", result.name().toLowerCase(Locale.ROOT))).isOne();
  }

  private void assertCaughtUp(Replica replica) {
    assertThat(replica.catchUp.status().waitingFor()).as("awaited by " + replica.wallet).isEmpty();
    assertThat(replica.catchUp.status().isCaughtUp()).isTrue();
  }

  /** Both others hold it, as after a write that was answered. */
  private DataRecord writtenWhileAIsCutOff(String value) {
    weatherOfA(Weather.DROP);
    DataRecord written = b.put("k", value);
    cluster.pass(Replica.INTERVAL);
    assertThat(c.get("k")).isEqualTo(value);
    weatherOfA(Weather.FINE);
    return written;
  }

  private void weatherOfA(Weather weather) {
    cluster.network.setTo(weather, a);
    cluster.network.setFrom(weather, a);
  }
}
