package io.novakms.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.model.AppId;
import io.novakms.model.PolicyHash;
import io.novakms.testing.UtcClock;
import io.novakms.usage.UsedName.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The notes that a process keeps in memory. */
class UseNotesTest {
  private static final AppId APP = AppId.of(2);
  private static final Instant NOON = Instant.parse("2027-01-05T12:00:00Z");
  private static final UsedName WALLET =
      new UsedName(
          Kind.SIGNING, "wallet", Optional.of(SigningAlgorithm.SECP256K1), Optional.empty(), 0);

  private Instant now = NOON.plusSeconds(90);
  private final UseNotes notes =
      new UseNotes(
          new UtcClock() {
            @Override
            public Instant instant() {
              return now;
            }
          });

  @Test
  void repeatedUseNeedsAnotherWriteOnlyInAnotherHour() {
    notes.used(APP, WALLET);
    write();

    now = now.plus(Duration.ofMinutes(58));
    notes.forgetWritten();
    notes.used(APP, WALLET);
    assertThat(notes.unwritten()).isEmpty();

    now = now.plus(Duration.ofMinutes(1));
    notes.used(APP, WALLET);
    assertThat(notes.unwritten()).containsExactly(APP);
  }

  @Test
  void useDuringAWriteStaysUnwrittenAndIsNotForgotten() {
    notes.used(APP, WALLET);
    UseNotes.Copy copy = notes.copy(APP).orElseThrow();
    notes.used(APP, path("late", 0));

    notes.written(APP, copy);
    now = now.plus(Duration.ofDays(1));
    notes.forgetWritten();

    assertThat(notes.unwritten()).containsExactly(APP);
    assertThat(use(APP).lastUseOfNames()).containsEntry(path("late", 0), NOON);
  }

  @Test
  void secretsAndPublicKeysAreNoUseOfAGeneration() {
    notes.used(APP, UsedName.secret("token"));
    notes.used(APP, WALLET.as(Kind.PUBLIC_KEY));

    assertThat(use(APP).lastUseOfNames()).hasSize(2);
    assertThat(use(APP).lastUseOfGenerations()).isEmpty();
  }

  @Test
  void hundredThousandPathsAreCutAndHideNeitherAWalletNorAGeneration() {
    IntStream.range(0, 100_000).forEach(i -> notes.used(APP, path("user/" + i, 1)));
    write();
    notes.used(APP, path("one more", 1));
    assertThat(notes.unwritten()).as("a flood causes no further write").isEmpty();

    notes.used(APP, path("old", 2));
    notes.used(APP, WALLET);

    AppUse use = use(APP);
    assertThat(use.lastUseOfNames()).containsKey(WALLET).hasSizeBetween(1_000, 1_300);
    assertThat(use.cutKinds()).isEqualTo(Map.of(Kind.DERIVED, NOON));
    assertThat(use.lastUseOfGenerations()).isEqualTo(Map.of(0, NOON, 1, NOON, 2, NOON));
  }

  @Test
  void floodThatGoesOnInTheNextHourRaisesTheCutTheGenerationAndTheKnownNames() {
    flood(APP);
    now = now.plus(Duration.ofHours(1));
    Instant next = NOON.plus(Duration.ofHours(1));

    notes.used(APP, path("one more", 0));
    notes.used(APP, path("p0", 0));
    notes.used(APP, WALLET);

    assertThat(use(APP).cutKinds()).isEqualTo(Map.of(Kind.DERIVED, next));
    assertThat(use(APP).lastUseOfGenerations()).isEqualTo(Map.of(0, next));
    assertThat(use(APP).lastUseOfNames())
        .containsEntry(path("p0", 0), next)
        .containsEntry(path("p1", 0), NOON)
        .containsEntry(WALLET, next);
  }

  @Test
  void keysThatDifferInAnyPartAreSeparateRows() {
    Optional<PolicyHash> policy = Optional.of(new PolicyHash("ab".repeat(32)));
    Optional<SigningAlgorithm> other = Optional.of(SigningAlgorithm.ED25519);
    List<UsedName> keys =
        List.of(
            WALLET,
            WALLET.as(Kind.PUBLIC_KEY),
            new UsedName(Kind.SIGNING, "other", WALLET.algorithm(), Optional.empty(), 0),
            new UsedName(Kind.SIGNING, "wallet", other, Optional.empty(), 0),
            new UsedName(Kind.SIGNING, "wallet", WALLET.algorithm(), policy, 0),
            new UsedName(Kind.SIGNING, "wallet", WALLET.algorithm(), Optional.empty(), 1));

    keys.forEach(key -> notes.used(APP, key));

    assertThat(keys).filteredOn(WALLET::equals).hasSize(1);
    assertThat(use(APP).lastUseOfNames()).hasSameSizeAs(keys);
  }

  @Test
  void appsThatFillTheTotalLeaveEachOtherAppSomeRoomUntilTheirNotesAreForgotten() {
    for (int app = 1; app <= 100; app++) {
      flood(AppId.of(app));
    }
    assertThat(use(AppId.of(100)).lastUseOfNames()).hasSizeBetween(30, 50);

    write();
    now = now.plus(Duration.ofHours(1));
    notes.forgetWritten();
    assertThat(notes.apps()).isEmpty();
    flood(AppId.of(100));

    assertThat(use(AppId.of(100)).lastUseOfNames()).hasSizeGreaterThan(1_000);
  }

  private void flood(AppId app) {
    IntStream.range(0, 2_000).forEach(i -> notes.used(app, path("p" + i, 0)));
  }

  private void write() {
    notes.unwritten().forEach(app -> notes.written(app, notes.copy(app).orElseThrow()));
  }

  private AppUse use(AppId app) {
    return notes.copy(app).orElseThrow().use();
  }

  private static UsedName path(String path, int generation) {
    return new UsedName(Kind.DERIVED, path, Optional.empty(), Optional.empty(), generation);
  }
}
