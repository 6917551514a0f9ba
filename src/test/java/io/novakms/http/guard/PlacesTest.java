package io.novakms.http.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.sync.claim.EventLoop;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who gets a place, and for how long a call without one holds its thread. */
class PlacesTest {
  private final EventLoop loop = new EventLoop();
  private final Places single = new Places(new Places.Limits(1, 0, 1), loop, loop.time);

  @Test
  void busyOwnersLeaveTheReservedPlacesToOthers() {
    Places places = new Places(new Places.Limits(4, 1, 2), loop, loop.time);

    assertThat(places.take("a")).isTrue();
    assertThat(places.take("a")).isTrue();
    assertThat(places.take("a")).as("beyond the owner's share").isFalse();
    assertThat(places.take("b")).isTrue();
    assertThat(places.take("b")).as("the reserved place").isFalse();
    assertThat(places.take("c")).isTrue();
    assertThat(places.take("d")).as("beyond all places").isFalse();
  }

  @Test
  void burstWaitsForAPlace() {
    single.take("a");
    Supplier<Boolean> queued = queue();
    loop.pass(Places.MAX_STANDSTILL.minusMillis(1));

    single.release("a");

    assertThat(queued.get()).isTrue();
    assertThat(single.take("b")).isFalse();
  }

  @Test
  void lastingStallHoldsFurtherThreadsOnlyOnce() {
    single.take("a");
    assertThat(timeOfRefusal()).isEqualTo(Places.MAX_STANDSTILL);

    for (int i = 0; i < 5; i++) {
      loop.pass(Places.COOL_DOWN.minusMillis(1));
      assertThat(timeOfRefusal()).isZero();
    }

    loop.pass(Places.COOL_DOWN);
    assertThat(timeOfRefusal()).isEqualTo(Places.MAX_STANDSTILL);
  }

  @Test
  void frequentBurstsWaitAgainOnceAStallIsOver() {
    single.take("a");
    timeOfRefusal();
    single.release("a");

    boolean isAdmitted = false;
    for (int burst = 0; burst < 4; burst++) {
      loop.pass(Places.COOL_DOWN.dividedBy(2));
      single.take("a");
      Supplier<Boolean> second = queue();
      loop.pass(Duration.ofMillis(10));
      single.release("a");
      isAdmitted = second.get();
      if (isAdmitted) {
        single.release("a");
      }
    }

    assertThat(isAdmitted).isTrue();
  }

  @Test
  void freePlaceIsGivenRightAfterARefusal() {
    single.take("a");
    timeOfRefusal();

    single.release("a");

    assertThat(single.take("a")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"50, true", "110, false"})
  void queueThatNeverEmptiesRemainsOnlyIfItIsPrompt(int msPerCall, boolean remains) {
    single.take("a");
    Supplier<Boolean> first = queue();
    boolean isAdmitted = true;
    for (int i = 0; i < 30 && isAdmitted; i++) {
      Supplier<Boolean> second = queue();
      loop.pass(Duration.ofMillis(msPerCall));
      single.release("a");
      isAdmitted = first.get();
      first = second;
    }

    assertThat(isAdmitted).isEqualTo(remains);
  }

  private Supplier<Boolean> queue() {
    return loop.concurrently(() -> single.take("a"));
  }

  private Duration timeOfRefusal() {
    long begun = loop.time.nanos();
    assertThat(single.take("b")).isFalse();
    return Duration.ofNanos(loop.time.nanos() - begun);
  }
}
