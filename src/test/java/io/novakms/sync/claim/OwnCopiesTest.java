package io.novakms.sync.claim;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.secret.TestSecrets;
import io.novakms.store.DataRecord;
import io.novakms.sync.claim.OwnCopies.Held;
import io.novakms.sync.claim.OwnCopies.Standing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a member tells a fresh read about itself and about one key. */
class OwnCopiesTest {
  private final ClaimCluster cluster = new ClaimCluster(3);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);
  private final ClaimNode c = cluster.get(2);

  @Test
  void restartedMemberWithAJournalCountsOnceItsForgottenClaimsHaveEnded() {
    a.keepJournal();
    restartBesideADeadMember();
    assertThat(standing().memory().isCaughtUp()).isFalse();

    cluster.loop.pass(Duration.ofSeconds(11));

    assertThat(standing().memory().isCaughtUp()).isTrue();
    assertThat(standing().hasClaims()).isFalse();
  }

  @Test
  void restartedMemberWithoutAJournalNeedsTheOthersClaims() {
    restartBesideADeadMember();

    cluster.loop.pass(Duration.ofSeconds(11));

    assertThat(standing().memory().isCaughtUp()).isFalse();
  }

  @Test
  void memberThatLacksRecordsCountsInNoRead() {
    a.records.end();
    a.records.begin(TestSecrets.verified(2).hash(), false, false);

    assertThat(standing().memory().isCaughtUp()).isFalse();
    assertThat(standing().hasClaims()).isFalse();
  }

  @Test
  void proposalIsShownOnlyWhileItIsLaterThanTheStoredRecord() {
    DataRecord proposed = a.accept(KEY, "proposed");
    assertThat(look(RecordStamp.NONE).copy().accepted()).isEqualTo(RecordStamp.of(proposed));
    assertThat(look(RecordStamp.NONE).copy().isCopied()).isFalse();
    cluster.deliver();

    a.merge(cluster.record(KEY, "later"));

    assertThat(look(RecordStamp.NONE).accepted()).isEmpty();
    assertThat(a.writes.copies().openKeys(SECRET, APP, "")).isEmpty();
  }

  @Test
  void copiedProposalStaysCopiedThroughFurtherCopiesOfOlderClaims() {
    b.accept(KEY, "proposed");

    a.restart();
    a.tick();
    a.claims.memory.merge(KEY, 0, Proposal.NONE);

    assertThat(look(RecordStamp.NONE).copy().isCopied()).isTrue();
  }

  @Test
  void openKeysAreThoseOfOneAppAndPrefixThatHaveAProposal() {
    a.accept(new RecordKey(APP, "a/proposed"), "v");
    a.prepare(new RecordKey(APP, "a/promised"), cluster.nowMs());
    a.accept(new RecordKey(APP, "b"), "v");
    a.accept(new RecordKey(ClaimNode.SMALL_APP, "b/of another app"), "v");

    assertThat(a.writes.copies().openKeys(SECRET, APP, "a/")).containsExactly("a/proposed");
    assertThat(a.writes.copies().openKeys(SECRET, APP, "b")).containsExactly("b");
  }

  @Test
  void onlyRecordsThatMayWinOverTheNamedOneAreOffered() {
    RecordStamp earlier = RecordStamp.of(cluster.record(KEY, "earlier"));
    cluster.deliver();
    DataRecord stored = cluster.record(KEY, "stored");
    a.merge(stored);
    RecordStamp own = RecordStamp.of(stored);

    assertThat(look(earlier).rivalsOf(earlier)).map(RecordStamp::of).containsExactly(own);
    assertThat(look(own).rivalsOf(own)).isEmpty();
  }

  @Test
  void acknowledgedWriteIsKeptForAReadThatFoundADifference() {
    RecordStamp other = new RecordStamp(1, 1);
    a.merge(cluster.record(KEY, "old"));
    look(other);
    cluster.deliver();

    RecordStamp acknowledged = write("acknowledged");
    assertThat(look(other).rivalsOf(other)).map(RecordStamp::of).containsExactly(acknowledged);
    DataRecord pending = cluster.record(KEY, "pending");
    a.merge(pending);

    assertThat(look(other).copy().settled()).isEqualTo(acknowledged);
    assertThat(look(other).rivalsOf(other))
        .map(RecordStamp::of)
        .containsExactly(RecordStamp.of(pending), acknowledged);
  }

  @Test
  void readThatAgreesMakesTheMemberKeepNoWrite() {
    look(write("first"));

    write("second");

    assertThat(look(RecordStamp.NONE).settled()).isEmpty();
  }

  @Test
  void offerThatLosesIsNotConfirmed() {
    DataRecord earlier = cluster.record(KEY, "earlier");
    cluster.deliver();
    RecordStamp stored = write("stored");

    Held held =
        a.writes
            .copies()
            .look(SECRET, KEY, Optional.empty(), List.of(new OwnCopies.Offer(earlier, b.wallet)));

    assertThat(held.copy().confirmed()).contains(stored);
  }

  private RecordStamp write(String value) {
    DataRecord record = cluster.record(KEY, value);
    a.writes.beginWrite(APP, KEY.key());
    a.merge(record);
    a.writes.endWrite(APP, KEY.key(), Optional.of(record));
    cluster.deliver();
    return RecordStamp.of(record);
  }

  private void restartBesideADeadMember() {
    c.isReachable = false;
    a.restart();
    a.tick();
  }

  private Standing standing() {
    return a.writes.copies().standing(SECRET);
  }

  private Held look(RecordStamp named) {
    return a.writes.copies().look(SECRET, KEY, Optional.of(named), List.of());
  }
}
