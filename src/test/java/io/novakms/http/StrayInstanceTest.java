package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.TestApp;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An unregistered instance beside a registered app, at one address and with default settings. */
@Tag("ci")
class StrayInstanceTest extends ServedApp {
  private static final Duration RESTART = Duration.ofMillis(500);
  private static final int PER_MINUTE = 120;

  @ParameterizedTest(name = "in an enclave, where all share one address: {0}")
  @ValueSource(strings = {"false", "true"})
  void newInstancesStartAtOnceBesideAStrayThatFloodsWithOneWallet(String inEnclave) {
    restart(Map.of("IN_ENCLAVE", inEnclave));
    TestApp stray = stranger();
    for (int i = 0; i < PER_MINUTE; i++) {
      assertRefused(stray.get(DATA), 403, "forbidden");
    }

    assertRefused(stray.get(DATA), 429, "rate_limited", "registry does not admit");
    assertThat(node.readings).hasValue(1);
    assertEightNewInstancesAreServed();
  }

  @Test
  void newInstancesStartAtOnceBesideAStrayThatRestartsWithNewKeysAndLosesANonceEachTime() {
    for (int i = 0; i < 50; i++) {
      TestApp stray = stranger();
      stray.freshNonce();
      for (int call = 0; call < 4; call++) {
        assertRefused(stray.get(DATA), 403, "forbidden");
      }
      later(RESTART);
    }

    assertEightNewInstancesAreServed();
  }

  @Test
  void inventedWalletsStillCauseALimitedNumberOfLookups() {
    assertThat(IntStream.range(0, PER_MINUTE + 5).map(i -> stranger().get(DATA).answer().status()))
        .filteredOn(status -> status == 429)
        .hasSize(5);
    assertThat(node.readings).hasValue(PER_MINUTE);
  }

  @Test
  void refusalThatCausesALookupTakesNothingFromTheAddress() {
    TestApp stray = stranger();
    stray.get(DATA);
    later(Duration.ofSeconds(11));
    stray.get(DATA);
    stray.get(DATA);

    assertThat(IntStream.range(0, PER_MINUTE).filter(i -> http.send("GET", DATA).status() == 403))
        .hasSize(PER_MINUTE);
    assertThat(node.readings).hasValue(2);
  }

  private void assertEightNewInstancesAreServed() {
    for (int i = 0; i < 8; i++) {
      assertOk(new TestApp(node, http, APP).get(DATA));
    }
  }
}
