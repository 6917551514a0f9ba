package io.novakms.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** How revocations are ordered, stored and kept small. */
class RevocationsTest {
  private static final Wallet BY = Members.wallet(1);
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

  private final Revocations first = Revocations.NONE.with("a", BY, NOW);

  @Test
  void revocationByAClockThatIsBehindStillEndsEarlierGrants() {
    long issued = first.latestMark();

    assertThat(first.with("b", BY, Instant.EPOCH).mark("b")).isGreaterThan(issued);
  }

  @Test
  void revocationAfterALossEndsGrantsFromBeforeIt() {
    long issued = first.with("b", BY, NOW).latestMark();

    assertThat(Revocations.NONE.with("a", BY, NOW.plusSeconds(1)).mark("a")).isGreaterThan(issued);
  }

  @Test
  void revokingAllReplacesTheOthers() {
    Revocations all = first.with(Revocations.ALL, BY, NOW);

    assertThat(all.byName()).containsOnlyKeys(Revocations.ALL);
    assertThat(all.mark("a")).isEqualTo(all.mark("b")).isGreaterThan(first.latestMark());
  }

  @Test
  void oldRevocationsTakeNoRoomAndReviveNothing() {
    Revocations two = first.with("b", BY, NOW);

    Revocations later = two.with("c", BY, NOW.plus(Duration.ofDays(400)));

    assertThat(later.byName()).containsOnlyKeys(Revocations.ALL, "c");
    assertThat(later.mark("a")).isGreaterThanOrEqualTo(two.mark("a"));
    assertThat(later.mark("issued-since")).isEqualTo(two.latestMark());
  }

  @Test
  void restoreKeepsTheLaterRevocationOfEachName() {
    Revocations lost = first.with("b", BY, NOW).with("a", BY, NOW);
    AppLocks present = AppLocks.NONE.next(first.with("c", BY, NOW));

    Revocations joined = present.recovering(AppLocks.NONE.next(lost)).orElseThrow().revocations();

    assertThat(joined.byName()).containsOnlyKeys("a", "b", "c");
    assertThat(joined.mark("a")).isEqualTo(lost.mark("a"));
  }

  @Test
  void revocationIsStoredAsALockThatRelease2CannotRead() {
    byte[] stored = AppLocks.NONE.next(first).encode();

    assertThat(AppLocks.decode(stored).revocations()).isEqualTo(first);
    assertThat(StrictJson.object(new String(stored, StandardCharsets.UTF_8)).get("locks"))
        .singleElement()
        .satisfies(
            lock -> assertThat(lock.propertyNames()).doesNotContain("name", "min_generation"));
  }
}
