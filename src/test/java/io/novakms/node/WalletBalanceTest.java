package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.registry.rpc.ChainException;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestParts;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class WalletBalanceTest {
  private final ManualTime time = new ManualTime();
  private final Queue<Runnable> readings = new ArrayDeque<>();
  private Optional<BigInteger> onChain = Optional.of(BigInteger.TEN);
  private final WalletBalance balance =
      new WalletBalance(
          () -> onChain.orElseThrow(() -> new ChainException("no answer", null)),
          TestParts.scheduler(readings::add),
          time);

  @Test
  void callersNeverWaitAndCauseOneReadingAMinute() {
    assertThat(balance.wei()).isEmpty();
    assertThat(balance.wei()).isEmpty();
    readings.remove().run();
    time.advance(Duration.ofSeconds(59));

    assertThat(balance.wei()).contains(BigInteger.TEN);
    assertThat(readings).isEmpty();

    time.advance(Duration.ofSeconds(1));

    assertThat(balance.wei()).contains(BigInteger.TEN);
    assertThat(readings).hasSize(1);
  }

  @Test
  void failedReadingIsUnknownAndIsNotRepeatedAtOnce() {
    onChain = Optional.empty();
    balance.wei();
    readings.remove().run();

    assertThat(balance.wei()).isEmpty();
    assertThat(readings).isEmpty();
  }

  @Test
  void oldBalanceIsUnknown() {
    balance.wei();
    readings.remove().run();

    time.advance(Duration.ofHours(1));

    assertThat(balance.wei()).isEmpty();
  }
}
