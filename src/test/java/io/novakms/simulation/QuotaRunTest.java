package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quotas that differ between members and over time, in the simulation. */
@Tag("ci")
class QuotaRunTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void noQuotaBlocksRecovery(long seed) {
    assertThat(new QuotaRun(seed).run()).isEmpty();
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(longs = {4, 5, 6, 7, 8, 9, 10, 11, 12})
  void noQuotaBlocksRecoveryUnderMoreSeeds(long seed) {
    assertThat(new QuotaRun(seed).run()).isEmpty();
  }
}
