package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.LogLines;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a stranger repeats as often as a request's head may be long overflows no stack. */
class DeepInputTest extends ServedNode {
  private static final int LENGTH = 7_000;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/kms/data/a|.",
        "/kms/data/|.",
        "/kms/data/|%2e",
        "/kms/data/|%2E%2f",
        "/kms/data/|a/",
        "/kms/data/|;a",
        "/kms/data/|;a=b/",
        "/kms/data/|%2F",
        "/kms/data?|a&",
        "/kms/data?|a=b&",
        "/kms/data?key=|%41",
        "/|./",
        "/|a/",
        "/sync/|;",
        "/health/|.",
        "/console/|."
      })
  void pathAndQueryMayRepeatAnything(String route) {
    int bar = route.indexOf('|');
    String unit = route.substring(bar + 1);
    String path = route.substring(0, bar) + unit.repeat(LENGTH / unit.length()) + "x";
    try (LogLines log = new LogLines("io.novakms.http")) {
      assertThat(http.send("GET", path).status()).isBetween(200, 503).isNotEqualTo(500);
      assertThat(log.lines()).noneMatch(line -> line.contains("a request failed"));
    }
  }
}
