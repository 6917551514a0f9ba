package io.novakms.http.guard;

import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.auth.BusyException;
import io.novakms.sync.claim.EventLoop;
import io.novakms.wiring.World;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each request holds at most one place, and gives back only what it took. */
class WaitingCallsTest {
  private static final int PLACES_OF_MEMBERS = 12;

  private final EventLoop loop = new EventLoop();
  private final WaitingCalls calls = new WaitingCalls(world());

  @Test
  void requestThatWaitsTwiceHoldsOnePlaceUntilItEnds() {
    try (WaitingCalls.Place place = calls.ofMember(wallet(1))) {
      place.take();
      place.take();

      assertThat(takeAllPlaces()).isEqualTo(PLACES_OF_MEMBERS - 1);
    }
    assertThat(takeAllPlaces()).isOne();
  }

  @Test
  void refusedRequestFreesNoPlace() {
    takeAllPlaces();

    try (WaitingCalls.Place place = calls.ofMember(wallet(1))) {
      assertThatThrownBy(place::take)
          .isInstanceOf(BusyException.class)
          .hasMessageContaining("was not executed");
    }

    assertThat(takeAllPlaces()).isZero();
  }

  @Test
  void votesLeaveHalfOfThePlacesOfMembersToPushes() {
    for (int i = 0; i < 18; i++) {
      calls.ofMember(wallet(1 + i % 2)).takeForVote();
    }

    assertThat(takeAllPlaces()).isEqualTo(PLACES_OF_MEMBERS / 2);
  }

  /** Returns how many places of members were free, or one too many if none is refused. */
  private int takeAllPlaces() {
    int taken = 0;
    try {
      for (; taken <= PLACES_OF_MEMBERS; taken++) {
        calls.ofMember(wallet(2)).take();
      }
      return taken;
    } catch (BusyException e) {
      return taken;
    }
  }

  private World world() {
    Map<String, Object> parts = Map.of("scheduler", loop, "ticker", loop.time);
    return (World)
        Proxy.newProxyInstance(
            World.class.getClassLoader(),
            new Class<?>[] {World.class},
            (proxy, method, arguments) -> parts.get(method.getName()));
  }
}
