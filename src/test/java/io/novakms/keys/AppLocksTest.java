package io.novakms.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.model.Wallet;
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

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "{\"revision\":1,\"locks\":[{\"later_kind\":1,\"by\":\"W\"}]}"})
  void unknownFormIsNotTakenForNoLock(String stored) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> AppLocks.decode(stored.replace("W", WALLET).getBytes(UTF_8)));
  }
}
