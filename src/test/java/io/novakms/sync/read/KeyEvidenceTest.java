package io.novakms.sync.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ReadResponse.Copy;
import io.novakms.message.RecordStamp;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.testing.Members;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which record a read may return, given the answers of three members. */
class KeyEvidenceTest {
  private static final RecordStamp NONE = RecordStamp.NONE;

  private final KeyEvidence evidence = new KeyEvidence();

  @Test
  void proposalIsFinalOnceAMajorityHasAcceptedItAndNotOnlyCopiedIt() {
    RecordStamp proposed = know(5);
    add(1, new Copy(NONE, Optional.of(NONE), proposed, false, NONE, 0, true, false));
    add(2, new Copy(NONE, Optional.of(NONE), proposed, true, NONE, 0, true, false));
    assertThat(result()).isEmpty();

    add(3, new Copy(NONE, Optional.of(NONE), proposed, false, NONE, 0, true, false));

    assertThat(result()).contains(proposed);
  }

  @Test
  void settledRecordNeedsOnlyAMajorityWithoutALaterOne() {
    RecordStamp settled = know(5);
    add(1, new Copy(settled, Optional.empty(), NONE, false, settled, 0, false, true));
    add(2, unconfirmed(new RecordStamp(6, 0)));
    assertThat(result()).isEmpty();

    add(3, unconfirmed(new RecordStamp(4, 0)));

    assertThat(result()).contains(settled);
  }

  @Test
  void absenceNeedsAMajorityWithoutARecordButNoConfirmation() {
    add(1, unconfirmed(NONE));
    add(2, unconfirmed(new RecordStamp(5, 0)));
    assertThat(result()).isEmpty();

    add(3, unconfirmed(NONE));

    assertThat(result()).contains(NONE);
  }

  @Test
  void readKeepsOnlyTheLatestEightRecords() {
    RecordStamp oldest = know(1);
    add(1, new Copy(oldest, Optional.of(oldest), NONE, false, NONE, 0, false, false));
    add(2, new Copy(oldest, Optional.of(oldest), NONE, false, NONE, 0, false, false));
    for (int atMs = 2; atMs <= 8; atMs++) {
      know(atMs);
    }
    assertThat(result()).contains(oldest);

    know(9);

    assertThat(result()).isEmpty();
  }

  private RecordStamp know(long atMs) {
    DataRecord record = new DataRecord("key", new byte[16], VectorClock.EMPTY, atMs, 0);
    evidence.add(record);
    return RecordStamp.of(record);
  }

  private void add(int member, Copy copy) {
    evidence.add(Members.wallet(member), copy);
  }

  private Optional<RecordStamp> result() {
    return evidence.result(members -> members.size() >= 2);
  }

  private static Copy unconfirmed(RecordStamp stored) {
    return new Copy(stored, Optional.empty(), NONE, false, NONE, 0, false, false);
  }
}
