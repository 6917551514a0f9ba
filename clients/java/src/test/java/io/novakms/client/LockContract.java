package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.GenerationRetired;
import io.novakms.client.NovaKmsException.KeyDisabled;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How disabled keys and a minimum generation behave, in the fake and in a real node. */
interface LockContract {
  byte[] DATA = {1, 2, 3};

  /** Returns a client whose app has the generations 0 to 2, the minimum 1, and "a" disabled. */
  NovaKms locked();

  /** Returns a ciphertext of generation 0. */
  byte[] oldCiphertext();

  @Test
  default void disabledNameCoversItselfAndItsContexts() {
    NovaKms kms = locked().inGeneration(1);

    assertThatThrownBy(() -> locked().derive("a")).isInstanceOf(KeyDisabled.class);
    assertThatThrownBy(() -> kms.derive("a", "b", 32)).isInstanceOf(KeyDisabled.class);
    assertThatThrownBy(() -> kms.sign("a:b", ToSign.message("hello")))
        .isInstanceOf(KeyDisabled.class)
        .hasMessageContaining("was disabled by");
    assertThat(kms.derive("ab")).hasSize(32);
    assertThat(kms.address("a")).startsWith("0x");
  }

  @Test
  default void retiredAddressIsReturnedOnlyIfItsGenerationIsNamed() {
    assertThatThrownBy(() -> locked().address("k")).isInstanceOf(GenerationRetired.class);
    assertThat(locked().inGeneration(0).address("k")).startsWith("0x");
  }

  @Test
  default void onlyOperationsBelowTheMinimumAreRefused() {
    Operation<byte[]> old = Operation.derive("p");
    Operation<byte[]> current = Operation.derive("p").inGeneration(1);

    Results results = locked().batch(List.of(old, current));

    assertThat(results.get(current)).hasSize(32);
    assertThatThrownBy(() -> results.get(old))
        .isInstanceOf(GenerationRetired.class)
        .hasMessageContaining("minimum of 1");
    assertThatThrownBy(() -> locked().inGeneration(0).encryptMany(List.of(Row.of(DATA))))
        .isInstanceOf(GenerationRetired.class);
  }

  @Test
  default void retiredRowFailsAlone() {
    List<Row> rows =
        List.of(Row.of(locked().inGeneration(1).encrypt(DATA)), Row.of(oldCiphertext()));

    RowResults moved = locked().reencryptMany(rows);

    assertThat(locked().decrypt(moved.get(0), new byte[0], 2)).isEqualTo(DATA);
    assertThat(moved.failure(1)).containsInstanceOf(GenerationRetired.class);
    assertThat(locked().decryptMany(rows).failure(1)).containsInstanceOf(GenerationRetired.class);
  }
}
