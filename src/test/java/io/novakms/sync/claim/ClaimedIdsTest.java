package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.KeyIds;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordKey;
import io.novakms.message.WriteTrace;
import io.novakms.model.AppId;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ClaimedIdsTest {
  private static final RecordKey KEY = new RecordKey(AppId.of(2), "key");

  private final ClaimedIds ids = new ClaimedIds(TestClaims.withoutJournal());

  @Test
  void keepsTheFirstClaimOfAnIdForTenMinutes() {
    ids.add(KEY, 7, 1_000);
    ids.add(KEY, 7, 2_000);

    ids.sweep(1_000 + RecentWrites.KEPT.toMillis());
    assertThat(ids.firstClaimMs(KEY, 7)).isEqualTo(1_000);

    ids.sweep(1_001 + RecentWrites.KEPT.toMillis());
    assertThat(ids.of(KEY)).isEqualTo(KeyIds.NONE);
  }

  @Test
  void reportsTheGapOfAFullKeyAndHandsItOver() {
    for (int id = 1; id <= ClaimedIds.MAX_PER_KEY + 1; id++) {
      ids.add(KEY, id, 1_000 + id);
    }
    ClaimedIds restarted = new ClaimedIds(TestClaims.withoutJournal());

    restarted.merge(KEY, ids.of(KEY));

    assertThat(restarted.firstClaimMs(KEY, 1)).isEqualTo(WriteTrace.NEVER);
    assertThat(restarted.firstClaimMs(KEY, 2)).isEqualTo(1_002);
    assertThat(restarted.sinceMs(KEY)).isEqualTo(1_001);
  }

  @Test
  void fullTableKeepsOnlyTheNewestIdOfAFurtherKey() {
    for (RecordKey other : ClaimCluster.keys(25)) {
      LongStream.range(0, 8_000).forEach(id -> ids.add(other, id, 1_000));
    }

    ids.add(KEY, 1, 2_000);
    ids.add(KEY, 2, 3_000);

    assertThat(ids.of(KEY)).isEqualTo(new KeyIds(2_000, Map.of(2L, 3_000L)));
  }

  @Test
  void forgetsAKeyTenMinutesAfterItsGap() {
    ids.merge(KEY, new KeyIds(1_000, Map.of()));

    ids.sweep(1_000 + RecentWrites.KEPT.toMillis());
    assertThat(ids.sinceMs(KEY)).isEqualTo(1_000);
    ids.sweep(1_001 + RecentWrites.KEPT.toMillis());
    assertThat(ids.sinceMs(KEY)).isZero();
  }
}
