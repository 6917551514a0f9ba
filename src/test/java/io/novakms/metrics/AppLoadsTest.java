package io.novakms.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.metrics.RecentRequests.Totals;
import io.novakms.model.AppId;
import io.novakms.testing.ManualTicker;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AppLoadsTest {
  private static final AppId APP = AppId.of(2);

  private final ManualTicker ticker = new ManualTicker();
  private final AppLoads loads = new AppLoads(ticker);

  @Test
  void requestsLeaveTheWindowAfterFiveMinutes() {
    loads.record(APP, 429);
    ticker.advance(Duration.ofMinutes(4));
    loads.record(APP, 200);
    loads.addBatch(APP, 3, 503);
    assertThat(loads.totals()).containsEntry(APP, new Totals(4, 1, 1));

    ticker.advance(Duration.ofMinutes(1));
    assertThat(loads.totals()).containsEntry(APP, new Totals(3, 0, 1));
    ticker.advance(Duration.ofMinutes(4));
    assertThat(loads.totals()).isEmpty();
  }

  @Test
  void busyAppKeepsItsCountsAmongMoreAppsThanAreRemembered() {
    for (int id = 0; id < 3 * AppLoads.MAX_APPS; id++) {
      loads.record(AppId.of(100 + id), 200);
      if (id % 100 == 0) {
        loads.record(APP, 200);
      }
    }

    assertThat(loads.totals().size()).isEqualTo(AppLoads.MAX_APPS);
    assertThat(loads.totals().get(APP)).isEqualTo(new Totals(300, 0, 0));
  }
}
