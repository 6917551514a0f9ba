package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.auth.ClientAddress;
import io.novakms.model.AddressBlock;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What one address can cost a node without authenticating. Time stands still for the limits. */
class PublicLimitsTest extends ServedApp {
  private static final ClientAddress LOOPBACK =
      new ClientAddress(AddressBlock.parseAddress("127.0.0.1"), false);

  @ParameterizedTest
  @ValueSource(
      strings = {"/openapi.json", "/console", "/console/", "/console/console.js", "/custody"})
  void filesAreLimitedLikeOtherPublicRoutes(String path) {
    restart(Map.of("PUBLIC_RATE_LIMIT_PER_MINUTE", "1"));

    assertThat(http.send("GET", path).status()).isNotEqualTo(429);
    assertRefused(http.send("GET", path), 429, "rate_limited");
  }

  @ParameterizedTest
  @CsvSource({"GET, /health, 200", "GET, /no-such-route, 404", "POST, /sync, 403"})
  void responsesToAFloodingAddressAreDelayed(String method, String path, int status) {
    flood();
    long start = System.nanoTime();

    assertThat(http.send(method, path).status()).isEqualTo(status);

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(450));
    assertThat(delayed()).isEqualTo(1);
    await().until(() -> server.budget().taken() == 0);
  }

  @Test
  void addressThatAllClientsShareIsDelayedButNotRefused() {
    restart(Map.of("IN_ENCLAVE", "true"));
    flood();

    assertOk(http.send("GET", "/openapi.json"));

    assertThat(delayed()).isEqualTo(1);
  }

  @Test
  void registeredAppAtAFloodingAddressIsNotDelayed() {
    flood();

    assertOk(app.get(DATA));
    assertRefused(app.get(DATA + "/missing"), 404, "not_found");

    assertThat(delayed()).isZero();
  }

  private void flood() {
    assertThat(IntStream.range(0, 600)).allMatch(i -> node.limits.pace().admits(LOOPBACK));
  }

  private double delayed() {
    return metrics().value("nova_kms_rate_limited_total", "limit", "delayed");
  }
}
