package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.TestSettings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientTimesTest {
  @ParameterizedTest
  @CsvSource({
    "true, true, 1081344, 79, 79",
    "true, true, 50000000, 115, 115",
    "true, true, -1, 15, 15",
    "true, false, 1081344, 15, 79",
    "false, true, 1081344, 15, 15"
  })
  void onlyLargeMessagesOfKnownCallersAtSyncGetMoreTime(
      boolean isSync, boolean isKnown, long bytes, int bodySeconds, int responseSeconds) {
    ClientTimes times = new ClientTimes(TestSettings.with(Map.of()).http().exchange(), isSync);

    assertThat(times.forBody(bytes, () -> isKnown)).hasSeconds(bodySeconds);
    assertThat(times.forResponse(bytes)).hasSeconds(responseSeconds);
  }
}
