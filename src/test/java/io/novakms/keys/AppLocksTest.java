package io.novakms.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.model.Wallet;
import io.novakms.sync.lookup.UndecidedException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which keys a lock covers, and the stored form of locks. */
class AppLocksTest {
  private static final String WALLET = "0x" + "ab".repeat(20);

  @ParameterizedTest
  @CsvSource({
    "a, a, true",
    "a, a:b, true",
    "a, a:, true",
    "a:b, a:b:c, true",
    "a, ab, false",
    "a, a/b, false",
    "a, A, false",
    "a:b, a, false",
    "a:b, a:bc, false",
    "nova-kms/encrypt/v2, nova-kms/encrypt/v2/00ff, true",
    "nova-kms/encrypt/v2, nova-kms/encrypt/v1, true",
    "nova-kms/encrypt/v2, nova-kms/encrypt/v10, false",
    "nova-kms/encrypt/v1, nova-kms/encrypt/v2/00ff, false",
    "nineteen-characters, nineteen-characters-and-more, false",
    "nova-kms/encrypt, nova-kms/encrypt/v2/00ff, false"
  })
  void nameCoversItselfAndItsContexts(String disabled, String name, boolean isCovered) {
    Lock lock = new Lock.Disabled(disabled, Wallet.parse(WALLET), Instant.EPOCH, 1);

    assertThat(AppLocks.NONE.next(any -> false, Optional.of(lock)).disabling(name))
        .hasSize(isCovered ? 1 : 0);
  }

  @Test
  void storedFormIsStableAndTheHighestMinimumApplies() {
    String stored =
        """
        {"revision":7,"locks":[{"min_generation":3,"by":"W","at_ms":5,"revision":2},\
        {"name":"caf\u00e9","by":"W","at_ms":6,"revision":4},\
        {"min_generation":1,"by":"W","at_ms":8,"revision":7}],\
        "begun_ms":4,"recovered":{"1":2}}"""
            .replace("W", WALLET);

    AppLocks locks = AppLocks.decode(stored.getBytes(UTF_8));

    assertThat(locks.minGeneration()).isEqualTo(3);
    assertThat(locks.disabling("caf\u00e9")).hasSize(1);
    assertThat(locks.encode()).asString(UTF_8).isEqualTo(stored);
  }

  @Test
  void lostRecordAddsOnceEachLockThatNoEqualOneReplaces() {
    Wallet own = Wallet.parse(WALLET);
    Wallet other = Wallet.parse("0x" + "cd".repeat(20));
    AppLocks present = record(2, disabled("a", own), minimum(1, own));
    AppLocks lost =
        record(
            1,
            disabled("a", own),
            disabled("a", other),
            disabled("b", own),
            minimum(1, own),
            minimum(1, other),
            minimum(2, own));

    AppLocks joined = present.recovering(lost).orElseThrow();

    assertThat(joined.all()).hasSize(6);
    assertThat(joined.recovering(lost)).isEmpty();
  }

  @Test
  void locksOfAnEarlierRevisionAreNotRecoveredUnlessTheRecordBeganAnew() {
    Wallet own = Wallet.parse(WALLET);
    AppLocks present = record(2, disabled("a", own), disabled("b", own));

    assertThat(present.recovering(present)).isEmpty();
    assertThat(present.recovering(record(2, disabled("lifted", own)))).isEmpty();
    assertThat(present.recovering(record(1, disabled("lost", own)))).isPresent();
  }

  @Test
  void recordThatWasRecoveredThroughAnotherIsNotRecoveredAgain() {
    AppLocks oldest = record(1, disabled("a", Wallet.parse(WALLET)));
    AppLocks middle = record(2).recovering(oldest).orElseThrow();

    assertThat(record(3).recovering(middle).orElseThrow().recovering(oldest)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "{\"revision\":1,\"locks\":[{\"later_kind\":1,\"by\":\"W\"}]}"})
  void unknownFormIsNotTakenForNoLock(String stored) {
    assertThatExceptionOfType(UndecidedException.class)
        .isThrownBy(() -> AppLocks.decode(stored.replace("W", WALLET).getBytes(UTF_8)));
  }

  private static AppLocks record(long begunMs, Lock... locks) {
    AppLocks record = AppLocks.NONE.inBranch(begunMs, AppLocks.NONE);
    for (Lock lock : locks) {
      record = record.next(any -> false, Optional.of(lock));
    }
    return record;
  }

  private static Lock disabled(String name, Wallet by) {
    return new Lock.Disabled(name, by, Instant.EPOCH, 1);
  }

  private static Lock minimum(int generation, Wallet by) {
    return new Lock.Minimum(generation, by, Instant.EPOCH, 1);
  }
}
