package io.novakms.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.metrics.RecentRequests.Totals;
import io.novakms.testing.ManualTime;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RecentRequestsTest {
  private final ManualTime time = new ManualTime();
  @AutoClose private final NodeMetrics metrics = new NodeMetrics(CryptoProviders.available(), time);
  private final RequestMeters requests = metrics.requests();

  @Test
  void countsOnlyAppsAndTakesAnAbsentKeyForAnAnswer() {
    IntStream.of(200, 404, 403, 429, 503).forEach(status -> answer("/kms/data", status));
    answer("/console/state", 200);
    answer("/health", 503);

    assertThat(requests.recent()).isEqualTo(new Totals(5, 2, 1));
  }

  @Test
  void forgetsRequestsAfterFiveMinutes() {
    answer("/kms/derive", 500);
    time.advance(Duration.ofSeconds(295));
    answer("/kms/derive", 200);
    assertThat(requests.recent()).isEqualTo(new Totals(2, 0, 1));

    time.advance(Duration.ofSeconds(5));
    answer("/kms/derive", 200);
    assertThat(requests.recent()).isEqualTo(new Totals(2, 0, 0));

    time.advance(Duration.ofHours(1));
    assertThat(requests.recent()).isEqualTo(new Totals(0, 0, 0));
  }

  private void answer(String route, int status) {
    requests.record("POST", route, status, requests.now());
  }
}
