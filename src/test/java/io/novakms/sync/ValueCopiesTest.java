package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.LargeValue.Name;
import io.novakms.message.RecordKey;
import io.novakms.model.Wallet;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ValueCopiesTest {
  private static final int MAX_COPIES = 1_024;
  private static final Wallet PEER = Members.wallet(2);
  private static final Name VALUE = value(0);

  private final ManualTime time = new ManualTime();
  private final ValueCopies copies = new ValueCopies(time);
  private final CompletableFuture<Void> exchange = new CompletableFuture<>();

  @Test
  void copyThatTravelledLeastRecentlyIsForgottenAtTheLimit() {
    for (int i = 0; i < MAX_COPIES; i++) {
      copies.seenAt(PEER, value(i));
    }
    copies.inFlight(PEER, VALUE, exchange, true);

    copies.seenAt(PEER, value(MAX_COPIES));

    assertThat(List.of(value(0), value(1), value(2)))
        .map(value -> copies.mayBeAt(PEER, value))
        .containsExactly(true, false, true);
  }

  @Test
  void referenceFromThePeerDoesNotEndTheFlightOfItsValue() {
    copies.inFlight(PEER, VALUE, exchange, true);

    copies.seenAt(PEER, VALUE);

    assertThat(copies.flight(PEER, List.of(VALUE))).isPresent();
  }

  @Test
  void sentValueCountsAsArrivingUntilTwoSecondsAfterItsExchange() {
    copies.inFlight(PEER, VALUE, exchange, true);
    time.advance(Duration.ofMinutes(1));
    assertThat(copies.isArrivingAt(PEER, VALUE)).isTrue();

    exchange.complete(null);
    assertThat(copies.isArrivingAt(PEER, VALUE)).isTrue();

    time.advance(Duration.ofSeconds(2));
    assertThat(copies.isArrivingAt(PEER, VALUE)).isFalse();
  }

  @Test
  void valueOfAFailedExchangeIsNotArriving() {
    copies.inFlight(PEER, VALUE, exchange, true);

    exchange.cancel(false);

    assertThat(copies.isArrivingAt(PEER, VALUE)).isFalse();
  }

  @Test
  void valueThatComesFromThePeerIsNotArrivingThere() {
    copies.inFlight(PEER, VALUE, exchange, false);

    assertThat(copies.isArrivingAt(PEER, VALUE)).isFalse();
  }

  private static Name value(int number) {
    return new Name(new RecordKey(Replica.APP, "key-" + number), "version");
  }
}
