package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The public routes that describe a node share one rate limit for each address. */
class PublicLimitFilterTest extends ServedNode {
  PublicLimitFilterTest() {
    super(Map.of("PUBLIC_RATE_LIMIT_PER_MINUTE", "1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/",
        "/status",
        "/nodes",
        "/identity",
        "/.well-known/cluster-key",
        "/.well-known/secret-origin"
      })
  void routeIsRefusedOnceTheLimitIsUsedUp(String path) {
    assertOk(http.send("GET", "/status"));

    assertRefused(http.send("GET", path), 429, "rate_limited");
  }
}
