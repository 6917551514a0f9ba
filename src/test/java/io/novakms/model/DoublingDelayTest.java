package io.novakms.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DoublingDelayTest {
  private final DoublingDelay delay =
      new DoublingDelay(Duration.ofSeconds(3), Duration.ofSeconds(20));

  @Test
  void doublesUpToTheMaximum() {
    assertThat(IntStream.range(0, 5).mapToObj(retries -> delay.after(retries).toSeconds()))
        .containsExactly(3L, 6L, 12L, 20L, 20L);
  }

  @Test
  void neverOverflows() {
    assertThat(IntStream.range(3, 200).mapToObj(delay::after)).containsOnly(delay.max());
    assertThat(delay.after(Integer.MAX_VALUE)).isEqualTo(delay.max());
  }
}
