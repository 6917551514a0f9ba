package io.novakms.keys;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.store.KeyRecordName;
import io.novakms.sync.claim.ClaimCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a cluster starts to keep key records, and what it writes before and after that. */
class KeyRecordsTest {
  private static final KeyRecordName NAME = KeyRecordName.of("sample", APP);
  private static final KeyRecords.Change SET = present -> Optional.of(new byte[] {1});

  private final ClaimCluster cluster = new ClaimCluster(3);
  private final List<KeyNode> nodes = KeyNode.of(cluster);
  private final KeyNode a = nodes.get(0);
  private final KeyNode c = nodes.get(2);
  private final KeyRecords records = a.records;

  @Test
  void tickRecordsTheTimeOfTheStartOnce() {
    long before = cluster.nowMs();
    tick();
    long rounds = rounds();

    tick();

    long startMs = ByteBuffer.wrap(records.local(SECRET, KeyRecordName.STARTED).get()).getLong();
    assertThat(startMs).isBetween(before, cluster.nowMs());
    assertThat(rounds()).isEqualTo(rounds);
  }

  @Test
  void nothingIsWrittenBesideAMemberThatKeepsNoKeyRecords() {
    a.hearsNative(c);

    tick();
    CompletableFuture<Void> background = records.updateInBackground(SECRET, NAME, SET);

    assertThat(background).isCompletedExceptionally();
    assertThat(records.mark(SECRET, NAME)).isFalse();
    assertThatThrownBy(() -> records.update(SECRET, NAME, SET))
        .hasMessageContainingAll("release 2.0.0", c.wallet.toString());
    assertThat(records.isStarted(SECRET)).isFalse();
  }

  /** The member may have gone back to the previous release since its last response. */
  @Test
  void startWaitsForAMemberThatIsDownAndIsTriedAgain() {
    c.node.isReachable = false;
    tick();
    assertThat(records.isStarted(SECRET)).isFalse();

    c.node.isReachable = true;
    tick();

    assertThat(records.isStarted(SECRET)).isTrue();
  }

  @Test
  void updateDoesNotWaitForAMemberThatHasStatedItsNumberAndIsDown() {
    c.node.isReachable = false;

    records.update(SECRET, NAME, SET);

    assertThat(records.isStarted(SECRET)).isTrue();
  }

  @Test
  void firstUpdateRecordsTheStartAndLaterOnesNeedOnlyAMajority() {
    records.update(SECRET, NAME, SET);
    assertThat(records.local(SECRET, KeyRecordName.STARTED)).isPresent();

    c.node.isReachable = false;

    assertThat(records.read(SECRET, NAME)).contains(new byte[] {1});
  }

  @Test
  void restoredRecordShowsThatTheStartHasHappened() {
    a.hearsNative(c);
    a.node.store.under(SECRET.hash()).putKeyRecord(NAME, new byte[40]);
    assertThat(records.isStarted(SECRET)).isTrue();

    tick();

    assertThat(records.local(SECRET, KeyRecordName.STARTED)).isPresent();
  }

  @Test
  void recordThatDoesNotDecryptIsNotTakenForAnAbsentOne() {
    a.node.store.under(SECRET.hash()).putKeyRecord(NAME, new byte[40]);

    assertUndecided(() -> records.local(SECRET, NAME));
  }

  @Test
  void markerIsStoredOnceAndCanBeDeleted() {
    tick();

    assertThat(records.mark(SECRET, NAME)).isTrue();
    assertThat(records.mark(SECRET, NAME)).isFalse();

    records.unmark(SECRET, NAME);
    assertThat(records.isMarked(SECRET, NAME)).isFalse();
  }

  @Test
  void unchangedValueIsNotWrittenAgain() {
    records.update(SECRET, NAME, SET);
    long changes = a.node.push.head();

    records.update(SECRET, NAME, SET);

    assertThat(a.node.push.head()).isEqualTo(changes);
  }

  @Test
  void valueOverTheLimitIsRefused() {
    byte[] large = new byte[KeyRecords.MAX_BYTES + 1];

    assertThatIllegalArgumentException()
        .isThrownBy(() -> records.update(SECRET, NAME, present -> Optional.of(large)));
    assertThat(records.local(SECRET, NAME)).isEmpty();
  }

  private void tick() {
    records.tick(SECRET);
    cluster.loop.pass(Duration.ofSeconds(2));
  }

  private long rounds() {
    return a.node.writes.counts().rounds();
  }
}
