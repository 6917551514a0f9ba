package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockFindingsTest {
  @ParameterizedTest
  @CsvSource({
    "200, 6, 60, few_confirmations, CHAIN_CONFIRMATIONS=60",
    "193, 29, 60, few_confirmations, CHAIN_CONFIRMATIONS=60",
    "207, 6, 60, few_confirmations, CHAIN_CONFIRMATIONS=60",
    "5, 6, 60, few_confirmations, CHAIN_CONFIRMATIONS=64",
    "2000, 2, 60, few_confirmations, CHAIN_CONFIRMATIONS=6",
    "12000, 2, 24, short_max_block_age, CHAIN_MAX_AGE_SECONDS=120"
  })
  void unsuitableSettingIsReportedWithTheValueToSet(
      long millis, int confirmations, long maxAge, String code, String line) {
    List<Finding> found = check(millis, confirmations, maxAge);

    assertThat(found).extracting(Finding::code).containsExactly(code);
    assertThat(found.get(0).nextStep()).startsWith("Set " + line + " ");
  }

  @ParameterizedTest
  @CsvSource({
    "200, 60, 60",
    "200, 30, 60",
    "250, 48, 60",
    "12000, 1, 25",
    "12000, 64, 120",
    "200, 0, 0"
  })
  void suitableSettingsAndZerosAreNotReported(long millis, int confirmations, long maxAge) {
    assertThat(check(millis, confirmations, maxAge)).isEmpty();
  }

  private static List<Finding> check(long millis, int confirmations, long maxAge) {
    return BlockFindings.of(Duration.ofMillis(millis), confirmations, Duration.ofSeconds(maxAge));
  }
}
