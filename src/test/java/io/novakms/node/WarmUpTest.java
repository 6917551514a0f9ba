package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/** When a node warms up, and how long a ready one stays closed for it. */
class WarmUpTest {
  private static final Duration MOST = Duration.ofSeconds(10);

  private final ManualTime time = new ManualTime();
  private final Practising practice = new Practising();
  private int openings;
  private final WarmUp warmUp = new WarmUp(MOST, time, () -> openings++);

  private static final class Practising implements WarmUp.Practice {
    private int begun;
    private int lookUps;
    private IntPredicate goesOn;
    private Runnable whenOver;

    @Override
    public void start(IntPredicate on, Runnable over) {
      begun++;
      goesOn = on;
      whenOver = over;
    }

    @Override
    public void askRegistry() {
      lookUps++;
    }
  }

  @Test
  void nodeOpensOnceItIsWarm() {
    warmUp.with(practice);

    assertThat(warmUp.missing()).map(NotReady::reason).contains(Reason.WARMING_UP);
    assertThat(warmUp.missing()).isPresent();
    assertThat(practice.begun).isEqualTo(1);
    assertThat(openings).isZero();

    practice.whenOver.run();
    assertThat(openings).isEqualTo(1);
    assertThat(warmUp.missing()).isEmpty();
    assertThat(practice.begun).isEqualTo(1);
  }

  @Test
  void nodeThatWarmedUpWhileItWaitedOpensAtOnce() {
    warmUp.with(practice);
    assertThat(practice.goesOn.test(WarmUp.ENOUGH)).isTrue();
    assertThat(practice.lookUps).isZero();

    assertThat(warmUp.missing()).isEmpty();
    assertThat(practice.goesOn.test(WarmUp.ENOUGH + 1)).isFalse();
    assertThat(practice.begun).isEqualTo(1);
    assertThat(practice.lookUps).isEqualTo(1);
  }

  @Test
  void nodeThatIsNeverReadyComesToRest() {
    warmUp.with(practice);

    assertThat(practice.goesOn.test(WarmUp.PLENTY)).isFalse();
    assertThat(practice.goesOn.test(WarmUp.PLENTY - 1)).isTrue();
    time.advance(WarmUp.WHILE_NOT_READY);
    assertThat(practice.goesOn.test(WarmUp.PLENTY - 1)).isFalse();
  }

  @Test
  void requestsThatFailedEarlyAreSentAgainWhenTheNodeIsReady() {
    warmUp.with(practice);
    practice.whenOver.run();
    time.advance(MOST);
    assertThat(openings).isZero();

    assertThat(warmUp.missing()).isPresent();
    assertThat(practice.begun).isEqualTo(2);

    practice.whenOver.run();
    assertThat(warmUp.missing()).isEmpty();
  }

  @Test
  void nodeOpensInTimeWhateverBecomesOfItsRequests() {
    warmUp.with(practice);
    time.advance(MOST.minusMillis(1));
    assertThat(practice.goesOn.test(0)).isTrue();
    assertThat(warmUp.missing()).isPresent();

    time.advance(Duration.ofMillis(1));
    assertThat(practice.goesOn.test(0)).isFalse();
    assertThat(warmUp.missing()).isEmpty();
  }

  @Test
  void nodeThatIsReadyBeforeItsServerWarmsUpAllTheSame() {
    assertThat(warmUp.missing()).isPresent();

    warmUp.with(practice);

    assertThat(practice.begun).isEqualTo(1);
    assertThat(practice.lookUps).isEqualTo(1);
  }

  @Test
  void nodeThatCantAskItselfOpensInTime() {
    warmUp.missing();
    time.advance(MOST);

    assertThat(warmUp.missing()).isEmpty();
  }

  @Test
  void nodeThatIsNotToWarmUpOpensAtOnce() {
    WarmUp none = new WarmUp(Duration.ZERO, time, () -> openings++);
    none.with(practice);

    assertThat(none.missing()).isEmpty();
    assertThat(practice.begun + practice.lookUps).isZero();
  }

  @Test
  void settingSaysForHowLongANodeMayWarmUp() {
    WarmUp set =
        new TestNode(
                TestSettings.with(Map.of("KMS_WARM_UP_SECONDS", "7")), time, time, Runnable::run)
            .graph.warmUp();
    set.with(practice);

    assertThat(set.missing()).isPresent();
    time.advance(Duration.ofSeconds(7));
    assertThat(set.missing()).isEmpty();
  }
}
