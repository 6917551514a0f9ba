package io.novakms.sync.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import io.novakms.peer.ProcessProbe.Sighting;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OwnUrlTest {
  private static final String ID = "ab".repeat(16);
  private static final Wallet MEMBER = Wallet.parse("0x" + "11".repeat(20));
  private static final Sighting NOT_FOUND = new Sighting(Optional.empty(), true, "404");

  private long nanos;
  private final OwnUrl url = new OwnUrl(ID, () -> nanos);

  @Test
  void serverThatWasStillStartingIsNoFaultHoweverLongTheTick() {
    url.sighted(NOT_FOUND);
    assertThat(afterTicks(2)).isEmpty();

    url.sighted(new Sighting(Optional.of(ID), true, ""));

    assertThat(afterTicks(1)).isEmpty();
  }

  @Test
  void lastingWrongResponseIsAFault() {
    url.sighted(NOT_FOUND);

    assertThat(afterTicks(3)).contains("404");
  }

  @Test
  void memberThatReachesTheNodeOutweighsItsOwnFailedProbe() {
    url.sighted(NOT_FOUND);
    url.heard(MEMBER, Verdict.REACHED);

    assertThat(afterTicks(3)).isEmpty();
  }

  @Test
  void memberCannotCloseANodeThatFindsItselfAtItsUrl() {
    url.sighted(new Sighting(Optional.of(ID), true, ""));
    url.heard(MEMBER, Verdict.DUPLICATE);

    assertThat(url.target()).isEqualTo(OwnUrl.Target.THIS_PROCESS);
  }

  private Optional<String> afterTicks(int count) {
    Optional<String> fault = Optional.empty();
    for (int i = 0; i < count; i++) {
      nanos += Duration.ofMinutes(1).toNanos();
      fault = url.lastingFault();
    }
    return fault;
  }
}
