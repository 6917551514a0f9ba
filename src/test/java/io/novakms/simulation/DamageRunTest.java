package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class DamageRunTest {
  @Test
  void damagedJournalStaysSalvageableUntilItIsReplacedAndIsNeverReadAfterwards() {
    holds(1, 2);
  }

  @Tag("long")
  @Test
  void ruleHoldsUnderMoreSeeds() {
    holds(3, 40);
  }

  private static void holds(long first, long last) {
    assertThat(
            LongStream.rangeClosed(first, last)
                .boxed()
                .flatMap(seed -> new DamageRun(seed).run().stream().map(one -> seed + ": " + one)))
        .isEmpty();
  }
}
