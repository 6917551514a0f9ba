package io.novakms.config;

import static io.novakms.config.TestConfigs.assertRefused;
import static io.novakms.config.TestConfigs.load;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.Hex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code MASTER_SECRET_HEX} with several generations. */
class RotatedSeedTest {
  private static final String GENERATION = "5e".repeat(MasterSecret.BYTES);

  @ParameterizedTest
  @ValueSource(ints = {0, 1, MasterSecret.MAX_GENERATION})
  void seedHasOneGenerationForEach64Digits(int generation) {
    String typed = " \"0x" + GENERATION.repeat(generation + 1) + "\" ";

    SensitiveText seed =
        load("IN_ENCLAVE", "false", "MASTER_SECRET_HEX", typed).secret().seed().orElseThrow();

    assertThat(MasterSecret.of(Hex.decode(seed.reveal())).generation()).isEqualTo(generation);
  }

  @ParameterizedTest
  @ValueSource(ints = {65, 127, 130, 2 * MasterSecret.MAX_BYTES + 64})
  void otherLengthIsRefusedWithoutShowingTheSeed(int digits) {
    assertRefused("IN_ENCLAVE", "false", "MASTER_SECRET_HEX", "e".repeat(digits))
        .withMessageContaining("it has " + digits + " digits, not 64 for each of 1 to 64")
        .withMessageNotContaining("eeee");
  }

  @Test
  void generationOfZerosIsRefused() {
    assertRefused("IN_ENCLAVE", "false", "MASTER_SECRET_HEX", GENERATION + "0".repeat(64))
        .withMessageContaining("its generation 1 is zero");
  }
}
